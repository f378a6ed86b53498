import 'dart:convert';
import 'dart:io';

import 'store.dart';
import 'uuid.dart';

/// A store with one file for each key. The files are not encrypted.
final class FileStore implements ChatStore {
  /// Keeps the files in the subdirectory `chatnode` of [directory], which it creates when needed.
  FileStore(Directory directory) : _root = Directory('${directory.absolute.path}/chatnode');

  // The prefixes tell the store's own files from others, and avoid the names that Windows reserves, such as "con".
  static const _keyPrefix = 'k-';
  static const _temporaryPrefix = 'tmp-';
  static const _nameLengthMax = 200;
  static final _plainCharacter = RegExp('[a-z0-9-]');
  static final _nameStart = RegExp('_?[/\\\\]$_keyPrefix');
  static final _keyPath = RegExp('^(${_nameStart.pattern}([a-z0-9-]|%[0-9a-f]{2})+)+\$');

  final Directory _root;
  bool _prepared = false;

  @override
  Future<String?> read(String key) async {
    try {
      return utf8.decode(await _file(key).readAsBytes(), allowMalformed: true);
    } on PathNotFoundException {
      return null;
    }
  }

  @override
  Future<void> write(String key, String value) async {
    await _prepare();
    final file = _file(key);
    await file.parent.create(recursive: true);
    final temporary = File('${_root.path}/$_temporaryPrefix${randomUuid()}');
    try {
      await temporary.writeAsString(value, flush: true);
      await temporary.rename(file.path);
    } finally {
      await deleteIfExists(temporary);
    }
  }

  @override
  Future<void> delete(String key) => deleteIfExists(_file(key));

  @override
  Future<Iterable<String>> keys() async {
    await _prepare();
    final paths = [
      await for (final entry in _root.list(recursive: true))
        if (entry is File) entry.path.substring(_root.path.length),
    ];
    return paths.where(_keyPath.hasMatch).map((path) => Uri.decodeComponent(path.replaceAll(_nameStart, '')));
  }

  /// Escapes capital letters too, because some file systems ignore case. A key that is too long for one name is split into directories,
  /// whose names end with an underscore so that they differ from those of shorter keys.
  File _file(String key) {
    final path = StringBuffer('${_root.path}/$_keyPrefix');
    var length = 0;
    for (final byte in utf8.encode(key)) {
      if (length >= _nameLengthMax) {
        path.write('_/$_keyPrefix');
        length = 0;
      }
      final character = String.fromCharCode(byte);
      final escaped = _plainCharacter.hasMatch(character) ? character : '%${byte.toRadixString(16).padLeft(2, '0')}';
      path.write(escaped);
      length += escaped.length;
    }
    return File('$path');
  }

  /// Creates the directory, and removes what interrupted writes have left in it.
  Future<void> _prepare() async {
    if (_prepared && await _root.exists()) return;
    await _root.create(recursive: true);
    // dart:io cannot set permissions. On phones and on Windows, an application's directories are private already.
    if (Platform.isLinux || Platform.isMacOS) {
      try {
        await Process.run('chmod', ['700', _root.path]);
      } on ProcessException {
        // A sandbox may forbid programs, and then protects the directory itself.
      }
    }
    await for (final entry in _root.list()) {
      if (entry.uri.pathSegments.last.startsWith(_temporaryPrefix)) await entry.delete();
    }
    _prepared = true;
  }
}

Future<void> deleteIfExists(File file) async {
  if (await file.exists()) await file.delete();
}
