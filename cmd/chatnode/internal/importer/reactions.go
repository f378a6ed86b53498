package importer

import (
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/slackmsg"
)

// This file decides which reactions are imported.

var (
	badReaction    = source.Omitted("reactions", "the name is missing, too long or not one word")
	excessReaction = source.Omitted("reactions", "a message can have 100 different reactions, and a user 50 of them, each only once")
	customReaction = source.Changed("reactions", "custom emoji; shown as :name:")
	level4Reaction = source.Omitted("reactions", "an import that began below feature level 5 or with version 0.4.0 keeps one per user and 20 different ones "+
		"per message; run chatnode upgrade --finalize before the import, or import a separate copy with --prefix afterwards")
)

// chooseReactions gives the reactions of a message their final texts, and omits those that the server would reject.
func (h *history) chooseReactions(index int) {
	m := &h.messages[index]
	if len(m.Reactions) == 0 {
		return
	}
	valid := m.Reactions[:0]
	for _, r := range m.Reactions {
		text, standard := slackmsg.Emoji(r.Name)
		if !standard {
			text = ":" + r.Name + ":"
		}
		if standard || r.Name != "" && len(text) <= chat.ReactionBytesMax && chat.CleanName(text) == text && !strings.Contains(text, " ") {
			valid = append(valid, source.Reaction{User: r.User, Name: text})
		}
	}
	h.count(badReaction, len(m.Reactions)-len(valid))
	m.Reactions = limitReactions(valid, chat.OwnReactionsMax, chat.ReactionKindsMax)
	h.count(excessReaction, len(valid)-len(m.Reactions))
	for _, r := range m.Reactions {
		if strings.HasPrefix(r.Name, ":") {
			h.count(customReaction, 1)
		}
	}
	if fewer := limitReactions(valid, 1, rows.Level4ReactionKindsMax); !slices.Equal(fewer, m.Reactions) {
		h.level4Reactions[index] = fewer
	}
}

// limitReactions returns the first reactions that fit the limits, without repetitions.
func limitReactions(all []source.Reaction, userMax, kindsMax int) (kept []source.Reaction) {
	byUser, kinds := map[chat.UserID][]string{}, map[string]bool{}
	for _, r := range all {
		own := byUser[r.User.Account]
		repeated := slices.ContainsFunc(own, func(text string) bool { return chat.SameReaction(text, r.Name) })
		if !repeated && len(own) < userMax && (kinds[r.Name] || len(kinds) < kindsMax) {
			byUser[r.User.Account], kinds[r.Name], kept = append(own, r.Name), true, append(kept, r)
		}
	}
	return kept
}

// atLevel4 returns the history with the reactions that version 0.4.0 imports. It returns h itself if they are the same.
func (h *history) atLevel4() *history {
	if len(h.level4Reactions) == 0 {
		return h
	}
	old := &history{Conversation: h.Conversation, messages: slices.Clone(h.messages), losses: new(source.Tally)}
	for i, reactions := range h.level4Reactions {
		old.messages[i].Reactions = reactions
	}
	old.chooseMembers() // their order depends on who has reacted; h has already counted the losses
	old.losses = h.losses
	return old
}
