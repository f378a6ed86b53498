import 'dart:math';

import 'models.dart';

/// The client's copy of a live view. It implements steps 1 to 6 of the checklist in docs/guides/live-views.md, and does no I/O.
final class ViewItems {
  static const _keptItems = 1000;
  static const _storedItems = 100;

  /// The view grows by this much between trims, so that a busy conversation does not invalidate every older page.
  static const _trimSlack = 100;

  final _items = <String, LiveItem>{};
  int _requestedItems = 0; // by older pages since the last reset

  int floor = 0;
  String cursor = '';

  /// Changes whenever an older page that was requested earlier must be discarded.
  int epoch = 0;

  Iterable<LiveItem> get all => _items.values;

  /// The items to show, in ascending order.
  List<LiveItem> get listed => all.where((item) => (_positionOf(item) ?? -1) >= floor).toList()..sort(_compare);

  LiveItem? operator [](String key) => _items[key];

  void apply(LiveEvent event) {
    if (event.reset) {
      _items.clear();
      floor = _requestedItems = 0;
    }
    if (event.reset || event.drop.isNotEmpty) epoch++; // an older page could bring a dropped item back
    _merge(event);
    if (event.floor > 0) _removeBelow(event.floor);
    cursor = event.cursor;
    _trim();
  }

  void applyOlder(LiveEvent page) {
    _merge(page);
    _requestedItems += page.put.where((item) => _positionOf(item) != null).length;
    floor = page.floor;
  }

  void clearTyping() => _items.removeWhere((_, item) => item is Typing);

  /// Returns an event from which [apply] restores the latest items, with their floor and the cursor.
  LiveEvent snapshot() {
    final items = listed;
    final storedFloor = _floorFor(items, _storedItems);
    final kept = [...items.where((item) => _positionOf(item)! >= storedFloor), ...all.whereType<Receipt>()];
    return LiveEvent(cursor: cursor, reset: true, floor: storedFloor, put: [...kept, ...kept.expand(_usersOf).toSet()], drop: const []);
  }

  void _merge(LiveEvent event) {
    for (final item in event.put) {
      if (item.version >= (_items[item.key]?.version ?? 0)) _items[item.key] = item;
    }
    event.drop.forEach(_items.remove);
  }

  void _removeBelow(int position) {
    _items.removeWhere((_, item) => (_positionOf(item) ?? position) < position);
    floor = max(floor, position);
    epoch++;
  }

  /// Bounds the memory. Changed items below the floor count too, and so do the names of users whom no item mentions any longer.
  void _trim() {
    final limit = _keptItems + _requestedItems;
    if (all.map(_positionOf).nonNulls.length > limit + _trimSlack) _removeBelow(_floorFor(listed, limit));
    if (all.whereType<User>().length > limit) {
      final named = all.expand(_usersOf).toSet();
      _items.removeWhere((_, item) => item is User && !named.contains(item));
    }
  }

  /// Returns the floor that leaves the last [count] of the sorted items, and any others with the same position.
  int _floorFor(List<LiveItem> items, int count) => items.length > count ? _positionOf(items[items.length - count])! : floor;

  Iterable<User> _usersOf(LiveItem item) {
    final ids = switch (item) {
      Message(:final sender) => [sender],
      SystemMessage(:final sender, :final changes) => [sender, for (final change in changes) change.user],
      Conversation(:final peer, :final row) => [peer, ...row.others, ?row.last?.sender],
      Receipt(:final user) => [user],
      Typing(:final users) => users,
      User() => const <String>[],
    };
    return ids.map((id) => _items['user:$id']).whereType<User>();
  }

  static int? _positionOf(LiveItem item) => switch (item) {
    TimelineItem(:final position) || Conversation(:final position) => position,
    _ => null,
  };

  /// Conversations can have the same position, and must not swap places between two states.
  static int _compare(LiveItem a, LiveItem b) {
    final order = _positionOf(a)!.compareTo(_positionOf(b)!);
    return order != 0 ? order : a.key.compareTo(b.key);
  }
}

/// Returns when retention removes the text that an item shows, in Unix milliseconds, or null if it never does.
int? expiryOf(LiveItem item) => switch (item) {
  Message(:final expires) || Conversation(row: ConversationRow(last: LastMessage(:final expires))) when expires > 0 => expires,
  _ => null,
};

/// Returns what is left of an item at the time [now]: nothing of an expired message, and a conversation without its expired last message.
LiveItem? withoutExpired(LiveItem item, int now) {
  if ((expiryOf(item) ?? now + 1) > now) return item;
  return item is Conversation ? Conversation.fromJson({...item.toJson(), 'row': item.row.toJson()..remove('last')}) : null;
}
