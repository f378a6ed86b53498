package fanout

import "github.com/chatnode/chatnode/chat"

// TypingReceiver is a [Receiver] that also receives typing indicators. They are delivered on a best-effort basis.
type TypingReceiver interface {
	Typing(conv chat.ConvID, user chat.UserID)
}

// Typing sends a user's typing indicator to all receivers attached to the conversation.
func (b *Bus) Typing(conv chat.ConvID, user chat.UserID) {
	for _, r := range b.receivers(conv) {
		if t, ok := r.(TypingReceiver); ok {
			t.Typing(conv, user)
		}
	}
}

// typingWatchersMax is the maximum number of subscribed sessions that a conversation may have and still send typing indicators. Notifying
// more sessions would cost as much as delivering a message, but without the pauses that limit the load of message delivery.
const typingWatchersMax = 500

// Typing implements [TypingReceiver].
func (h *Hub) Typing(conv chat.ConvID, user chat.UserID) {
	t := h.topic(conv)
	if t == nil {
		return
	}
	var told []func(chat.UserID)
	t.mu.Lock()
	for _, a := range t.audiences {
		if len(a.watchers) > typingWatchersMax {
			continue
		}
		for w := range a.watchers {
			if w.typing != nil {
				told = append(told, w.typing)
			}
		}
	}
	t.mu.Unlock()
	for _, fn := range told {
		fn(user)
	}
}

// HearTyping registers fn to be called for each typing indicator in the conversation. The callback must not block.
func (w *Watch) HearTyping(fn func(user chat.UserID)) {
	w.t.mu.Lock()
	w.typing = fn
	w.t.mu.Unlock()
}
