package importer

import (
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/internal/content/customemoji"
	"github.com/chatnode/chatnode/internal/content/slackmsg"
	"github.com/chatnode/chatnode/wire/imports"
)

// This file decides which reactions are imported.

var (
	badReaction    = source.Omitted("reactions", "the name is missing, too long or not one word")
	excessReaction = source.Omitted("reactions", "a message can have 100 different reactions, and a user 50 of them; synonyms such as +1 and thumbsup count once")
	customReaction = source.Changed("reactions", "custom emoji; shown as :name: unless the image is added")
)

// chooseReactions gives the reactions of a message their final texts, and omits those that the server would reject.
func (h *history) chooseReactions(m *source.Message) {
	if len(m.Reactions) == 0 {
		return
	}
	valid := m.Reactions[:0]
	for _, r := range m.Reactions {
		text, standard := reactionText(r.Name)
		if standard || text != "::" && len(text) <= chat.ReactionBytesMax && chat.CleanName(text) == text && !strings.Contains(text, " ") {
			valid = append(valid, source.Reaction{User: r.User, Name: text})
		}
	}
	h.count(badReaction, len(m.Reactions)-len(valid))
	m.Reactions = limitReactions(valid)
	h.count(excessReaction, len(valid)-len(m.Reactions))
	for _, r := range m.Reactions {
		if strings.HasPrefix(r.Name, ":") {
			h.count(customReaction, 1)
		}
	}
}

// reactionText returns a standard emoji, or the shortcode under which a custom one is stored.
func reactionText(name string) (text string, standard bool) {
	name = customemoji.Normalize(name)
	if text, standard = slackmsg.Emoji(name); !standard {
		text = ":" + name + ":"
	}
	return text, standard
}

// limitReactions returns the first reactions that fit the limits, without repetitions.
func limitReactions(all []source.Reaction) (kept []source.Reaction) {
	byUser, kinds := map[chat.UserID][]string{}, map[string]bool{}
	for _, r := range all {
		own := byUser[r.User.Account]
		repeated := slices.ContainsFunc(own, func(text string) bool { return chat.SameReaction(text, r.Name) })
		kindFits := kinds[r.Name] || len(kinds) < chat.ReactionKindsMax
		if !repeated && len(own) < chat.OwnReactionsMax && kindFits {
			byUser[r.User.Account], kinds[r.Name], kept = append(own, r.Name), true, append(kept, r)
		}
	}
	return kept
}

// reactionKey identifies one user's reaction to a message. Keys are equal if [chat.SameReaction] is true for their texts.
type reactionKey struct {
	user chat.UserID
	text string
}

var variationSelectors = strings.NewReplacer("\ufe0e", "", "\ufe0f", "")

func keyOfReaction(user chat.UserID, text string) reactionKey {
	return reactionKey{user, variationSelectors.Replace(text)}
}

// updateReactions makes the reactions to a stored message match the export. Those that were added here count towards the limits.
func (w *writer) updateReactions(m *source.Message, old *storedMessage) {
	if len(m.Reactions) == 0 && len(old.reactions) == 0 {
		return
	}
	exported, byUser, kinds := map[reactionKey]bool{}, map[chat.UserID]int{}, map[string]bool{}
	for _, r := range m.Reactions {
		exported[keyOfReaction(r.User.Account, r.Name)] = true
	}
	settled := map[reactionKey]bool{} // removed or changed here under another spelling
	for key, f := range old.reactions {
		withdrawn := !exported[key] && !m.Quoted && !m.MoreReactions && w.accounts[key.user]
		respelled := false
		if f.known && !exported[key] && strings.HasPrefix(key.text, ":") { // releases up to 0.6.0 did not normalize names
			text, _ := reactionText(key.text)
			if normal := keyOfReaction(key.user, text); exported[normal] {
				respelled, withdrawn = f.now && !f.local, false
				settled[normal] = !respelled
			}
		}
		if respelled || withdrawn && acceptsFlag(w, "reactions", f, false) {
			w.write(imports.Entry{Type: imports.Unreact, Sender: key.user, Target: old.seq, Text: key.text})
		} else if f.now {
			byUser[key.user], kinds[key.text] = byUser[key.user]+1, true
		}
	}
	for _, r := range m.Reactions {
		key := keyOfReaction(r.User.Account, r.Name)
		switch f := old.reactions[key]; {
		case f.now:
			w.present.Reactions++
		case settled[key], !acceptsFlag(w, "reactions", f, true):
		case byUser[key.user] >= chat.OwnReactionsMax, !kinds[key.text] && len(kinds) >= chat.ReactionKindsMax:
			w.count(excessReaction, 1)
		default:
			byUser[key.user], kinds[key.text] = byUser[key.user]+1, true
			w.write(imports.Entry{Type: imports.React, Sender: key.user, Target: old.seq, Text: r.Name})
		}
	}
}
