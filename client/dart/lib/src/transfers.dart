import 'dart:io';

import 'account.dart';
import 'errors.dart';
import 'file_store.dart';
import 'json.dart';
import 'models.dart';
import 'scope.dart';
import 'uuid.dart';

/// Uploads with the tus protocol. Each attempt first asks for the offset in a request without a body. That resumes the upload, and reveals a
/// rejection, which [HttpClient] would report as a broken connection if it arrived in the middle of a large body.
Future<Attachment> uploadFile(Account account, String conv, File file, String name) async {
  final size = await file.length();
  final progress = _Progress();
  return account.call((attempt) async {
    var upload = await attempt.json('POST', ['files', conv], headers: {'Upload-Length': '$size'});
    if (upload['sha256'] == null) {
      final offset = upload.field('offset', checked<int>);
      final path = ['files', conv, upload.field('file', checked<String>)];
      final headers = {'Upload-Offset': '$offset', 'Content-Type': 'application/offset+octet-stream'};
      final bytes = progress.track(file.openRead(offset, size), offset, attempt.reportProgress);
      try {
        upload = await attempt.readJson(await attempt.send('PATCH', path, headers: headers, body: (bytes, size - offset)));
      } on RejectedException catch (error) {
        // An abandoned attempt may have moved the offset meanwhile.
        throw error.code == 'conflict' ? UnreachableException(error.detail) : error;
      }
    }
    return Attachment.fromJson({...upload, 'name': name});
  });
}

/// Downloads into a temporary file next to [destination], which it replaces only when the file is complete.
Future<void> downloadFile(Account account, String conv, String id, File destination) async {
  final partial = await File('${destination.parent.path}/.chatnode-${randomUuid()}.part').create();
  final progress = _Progress();
  Future<void>? writing; // outlasts an abandoned attempt
  try {
    await account.call((attempt) async {
      await writing;
      final offset = await partial.length();
      final response = await attempt.send('GET', ['files', conv, id], headers: {if (offset > 0) 'Range': 'bytes=$offset-'});
      if (response.headers.contentType?.mimeType == 'text/html') throw const FormatException('the response is a web page, not a file from chatnode');
      final start = response.statusCode == HttpStatus.partialContent ? offset : 0;
      final written = _write(progress.track(attempt.read(response), start, attempt.reportProgress), partial, start > 0 ? .append : .write);
      writing = settled(written);
      await written;
    });
    await partial.rename(destination.path);
  } finally {
    await writing;
    await deleteIfExists(partial);
  }
}

Future<void> _write(Stream<List<int>> bytes, File file, FileMode mode) async {
  final output = await file.open(mode: mode);
  try {
    await for (final chunk in bytes) {
      await output.writeFrom(chunk);
    }
    await output.flush();
  } finally {
    await output.close();
  }
}

/// Lets a transfer take as long as it needs, unless its attempts keep starting from the same offset.
final class _Progress {
  int _furthestStart = -1;

  Stream<List<int>> track(Stream<List<int>> bytes, int start, void Function() report) {
    if (start <= _furthestStart) return bytes;
    _furthestStart = start;
    return bytes.map((chunk) {
      report();
      return chunk;
    });
  }
}
