import 'dart:math';

final _random = Random.secure();

/// Returns a version 4 UUID. Unlike version 7, the server accepts it whatever the device's clock says.
String randomUuid() => 'xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx'.replaceAllMapped(RegExp('[xy]'), (digit) {
  return (digit[0] == 'x' ? _random.nextInt(16) : 8 + _random.nextInt(4)).toRadixString(16);
});
