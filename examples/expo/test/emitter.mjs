/** The event source of Expo's native modules. */
export class Emitter {
  listeners = [];
  addListener(event, listener) {
    const entry = { event, listener };
    this.listeners.push(entry);
    return { remove: () => (this.listeners = this.listeners.filter((other) => other !== entry)) };
  }
  listenerCount(event) {
    return this.listeners.filter((entry) => entry.event === event).length;
  }
  emit(event, body) {
    for (const entry of this.listeners) if (entry.event === event) entry.listener(body);
  }
}
