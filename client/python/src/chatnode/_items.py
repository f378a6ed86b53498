"""The items of a live view, with steps 1 to 6 of the checklist in docs/guides/live-views.md. It does no I/O."""

from .models import Conversation, LiveEvent, LiveItem, Message, SystemMessage, Typing

ITEMS_MAX = 1000

type Positioned = Message | SystemMessage | Conversation


class Items:
    def __init__(self) -> None:
        self.by_key: dict[str, LiveItem] = {}
        self.floor = 0
        self.generation = 0
        """Changes when a page that was requested earlier could leave a gap, or bring back a removed item."""
        self._limit = ITEMS_MAX

    def apply_event(self, event: LiveEvent) -> None:
        if event.reset:
            self.by_key.clear()
            self.floor, self._limit = 0, ITEMS_MAX
        if event.reset or event.drop:
            self.generation += 1
        self._merge(event)
        self._remove_below(event.floor)

    def apply_page(self, page: LiveEvent) -> None:
        self._merge(page)
        self.floor = page.floor
        self._limit += sum(isinstance(item, Message | SystemMessage | Conversation) for item in page.put)

    def trim(self) -> None:
        """Raises the floor if there are too many items, so that a view can stay open for months."""
        if len(self.by_key) > self._limit:
            items = self._positioned()
            if len(items) > self._limit:
                self._remove_below(items[-self._limit].position)

    def clear_typing(self) -> None:
        self.by_key = {key: item for key, item in self.by_key.items() if not isinstance(item, Typing)}

    def shown(self) -> list[Positioned]:
        return [item for item in self._positioned() if item.position >= self.floor]

    def _positioned(self) -> list[Positioned]:
        items = (item for item in self.by_key.values() if isinstance(item, Message | SystemMessage | Conversation))
        return sorted(items, key=lambda item: (item.position, item.key))

    def _merge(self, event: LiveEvent) -> None:
        for item in event.put:
            if self.by_key.get(item.key, item).version <= item.version:
                self.by_key[item.key] = item
        for key in event.drop:
            self.by_key.pop(key, None)

    def _remove_below(self, floor: int) -> None:
        if floor > self.floor:
            self.floor = floor
            self.generation += 1
        if floor > 0:
            for item in self._positioned():
                if item.position < floor:
                    del self.by_key[item.key]
