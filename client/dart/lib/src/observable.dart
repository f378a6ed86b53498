import 'dart:async';

/// A value that changes over time.
abstract interface class Observable<T> {
  /// The current value. Pass it to a `StreamBuilder` as `initialData`.
  T get value;

  /// A broadcast stream that gives each listener the current value, and then the later ones. It never has errors, and is always the same object.
  ///
  /// A paused listener, such as a slow `await for` loop, skips to the latest value.
  Stream<T> get stream;
}

final class MutableObservable<T> implements Observable<T> {
  MutableObservable(this._value);

  final _changes = StreamController<void>.broadcast(sync: true);
  T _value;
  T Function()? _pending;

  @override
  T get value {
    if (_pending case final compute?) _value = compute();
    _pending = null;
    return _value;
  }

  set value(T value) => setLazily(() => value);

  /// Changes the value, but computes it only if somebody reads it before the next change.
  void setLazily(T Function() compute) {
    _pending = compute;
    if (!_changes.isClosed) _changes.add(null);
  }

  @override
  late final Stream<T> stream = Stream.multi(isBroadcast: true, (listener) {
    var missed = false;
    void deliver() {
      missed = listener.isPaused;
      if (!missed) listener.add(value);
    }

    void finish() {
      if (missed) listener.add(value);
      missed = false;
      unawaited(listener.close());
    }

    deliver();
    listener
      ..onCancel = _changes.stream.listen((_) => deliver(), onDone: finish).cancel
      ..onResume = () => missed ? deliver() : null;
  });

  void close() => unawaited(_changes.close());
}
