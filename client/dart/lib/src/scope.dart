import 'dart:async';

import 'errors.dart';

/// The lifetime of asynchronous work, which Dart's futures cannot cancel themselves. Cancelling a scope cancels its children.
///
/// Every timer and connection belongs to a scope, so a closed client keeps no program alive.
final class Scope {
  /// A parent refers to its child until the child is cancelled.
  Scope([Scope? parent]) {
    if (parent != null) onCancel(parent.onCancel(() => cancel(parent._reason!)));
  }

  final _listeners = <void Function()>{};
  ChatException? _reason;

  /// Why the scope was cancelled, if it was.
  ChatException? get reason => _reason;

  bool get isActive => _reason == null;

  void check() {
    if (_reason case final reason?) throw reason;
  }

  void cancel([ChatException reason = const ClosedException()]) {
    if (!isActive) return;
    _reason = reason;
    for (final listener in _listeners.toList()) {
      listener();
    }
    _listeners.clear();
  }

  /// Calls [listener] upon cancellation, or at once if that has happened. Returns a function that removes the listener.
  void Function() onCancel(void Function() listener) {
    isActive ? _listeners.add(listener) : listener();
    return () => _listeners.remove(listener);
  }

  /// Waits for [work], but throws [reason] upon cancellation, and an [UnreachableException] if [work] has a [limit] and exceeds it.
  /// The work continues in those cases, and its result or error is ignored.
  Future<T> wait<T>(Future<T> work, {(Duration, String detail)? limit}) async {
    final interrupted = Completer<T>();
    void interrupt(ChatException error) => interrupted.isCompleted ? null : interrupted.completeError(error);
    final timer = limit == null ? null : Timer(limit.$1, () => interrupt(UnreachableException(limit.$2)));
    final removeListener = onCancel(() => interrupt(_reason!));
    try {
      final result = await Future.any([interrupted.future, work]);
      check();
      return result;
    } finally {
      timer?.cancel();
      removeListener();
    }
  }
}

/// Completes after [work], whether that succeeds or fails.
Future<void> settled(Future<Object?> work) => work.then<void>((_) {}, onError: (Object _) {});

/// Runs asynchronous operations one after another, in the order of the calls.
final class SerialQueue {
  Future<void> _last = Future.value();

  Future<T> run<T>(Future<T> Function() operation) {
    final result = _last.then((_) => operation());
    final finished = Completer<void>(); // starts the next operation in a microtask, so that a long queue cannot overflow the stack
    _last = finished.future;
    unawaited(settled(result).then(finished.complete));
    return result;
  }
}
