import 'dart:async';
import 'dart:convert';

import 'json.dart';
import 'models.dart';
import 'scope.dart';
import 'store.dart';

/// Names a view: the conversation list if `conv` is null, a timeline if only `thread` is null, and otherwise a thread.
typedef ViewTarget = ({String? conv, int? thread});

/// The stored copies of the views that one user has opened last. The server can replace them, so failures of the store are ignored.
final class ViewCache {
  ViewCache(this._store, this._user, this._scope) {
    _scope.onCancel(() => _timer?.cancel());
  }

  static const _viewsMax = 50; // in addition to the conversation list
  static const _writeDelay = Duration(milliseconds: 250);
  static const _listKey = 'list';
  static const _orderKey = 'order';

  final StoreSection _store;
  final String _user;
  final Scope _scope;
  final _recent = <String>{}; // the keys of timelines and threads, the least recently opened first
  final _unsaved = <String, LiveEvent Function()>{};
  Timer? _timer; // not null from a change until its write has finished, so that a slow store has no backlog

  /// Reads which views are stored. The store's keys decide that, so that a lost order leaves no copy behind.
  Future<void> load() async {
    try {
      final keys = (await _store.keys()).where((key) => key.contains('/')).toSet();
      final order = (await _store.read(_orderKey) ?? '').split('\n').toSet();
      _recent.addAll([...keys.difference(order), ...order.intersection(keys)]);
    } on Object {
      // Opening a view adds its key again.
    }
  }

  /// Returns null if there is no usable copy.
  Future<LiveEvent?> read(ViewTarget target) async {
    final key = _keyOf(target);
    if (_recent.contains(key)) _markRecent(key);
    if (_unsaved[key] case final snapshot?) return snapshot();
    try {
      final json = decodeObject(await _store.read(key) ?? '');
      return json['view'] == '$_user/$key' ? LiveEvent.fromJson(json) : null;
    } on Object {
      return null;
    }
  }

  /// Stores the result of [snapshot] soon. A burst of changes causes one write.
  void save(ViewTarget target, LiveEvent Function() snapshot) {
    _unsaved[_keyOf(target)] = snapshot;
    _schedule();
  }

  /// Deletes a view. A timeline takes the conversation's threads with it.
  void delete(ViewTarget target) {
    final key = _keyOf(target);
    final threads = key.endsWith('/') ? [..._recent, ..._unsaved.keys].where((other) => other.startsWith(key)) : const <String>[];
    ({key, ...threads}).forEach(_delete);
  }

  /// Writes all unsaved views now.
  Future<void> flush() {
    for (final MapEntry(:key, value: snapshot) in _unsaved.entries.toList()) {
      if (!_scope.isActive) break;
      _store.write(key, jsonEncode({'view': '$_user/$key', ...snapshot().toJson()})).ignore();
      if (key != _listKey && !_recent.contains(key)) _markRecent(key);
    }
    _unsaved.clear();
    return _store.settle();
  }

  void _schedule() {
    if (_unsaved.isEmpty || !_scope.isActive) return;
    _timer ??= Timer(_writeDelay, () async {
      await flush();
      _timer = null;
      _schedule();
    });
  }

  void _markRecent(String key) {
    _recent
      ..remove(key)
      ..add(key);
    while (_recent.length > _viewsMax) {
      _delete(_recent.first);
    }
    _saveOrder();
  }

  void _delete(String key) {
    _unsaved.remove(key);
    _store.delete(key).ignore();
    if (_recent.remove(key)) _saveOrder();
  }

  void _saveOrder() => _store.write(_orderKey, _recent.join('\n')).ignore();

  static String _keyOf(ViewTarget target) => target.conv == null ? _listKey : '${target.conv}/${target.thread ?? ''}';
}
