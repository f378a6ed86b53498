/// Runs the package's tests, or those whose name contains the argument. They need a node, which test/e2e/sdks/dart_test.go starts.
library;

import 'credentials.dart' as credentials;
import 'outbox.dart' as outbox;
import 'parts.dart' as parts;
import 'support.dart';
import 'transport.dart' as transport;
import 'views.dart' as views;

Future<void> main(List<String> arguments) async {
  final tests = {...parts.tests, ...transport.tests, ...credentials.tests, ...outbox.tests, ...views.tests};
  for (final MapEntry(key: name, value: body) in tests.entries) {
    if (name.contains(arguments.join(' '))) await runTest(name, body);
  }
  // A program whose futures never complete exits with the status 0, so the Go test looks for this line.
  print('all tests have run');
}
