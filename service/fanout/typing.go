package fanout

import "github.com/chatnode/chatnode/chat"

// TypingReceiver is a [Receiver] that is told who writes, too. Such news may get lost.
type TypingReceiver interface {
	Typing(conv chat.ConvID, user chat.UserID)
}

// Typing tells all who are attached to a conversation that a user writes in it.
func (b *Bus) Typing(conv chat.ConvID, user chat.UserID) {
	for _, r := range b.receivers(conv) {
		if t, ok := r.(TypingReceiver); ok {
			t.Typing(conv, user)
		}
	}
}

// typingWatchersMax is the largest audience that is told who writes. Telling a larger one would cost as
// much as a round, and without its pauses.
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

// HearTyping calls fn, which must not block, for who writes in the conversation.
func (w *Watch) HearTyping(fn func(user chat.UserID)) {
	w.t.mu.Lock()
	w.typing = fn
	w.t.mu.Unlock()
}
