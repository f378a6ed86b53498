package push

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/searchtext"
	"github.com/chatnode/chatnode/service/account/usersearch"
	"github.com/chatnode/chatnode/shard/router"
)

const (
	namesakesTTL      = 5 * time.Minute
	namesakesBytesMax = 4 << 20
)

// namesakes lists the users who had one display name at some time.
type namesakes struct {
	name    string
	users   []chat.UserID // at most two, which is enough to tell that the name is not unique
	expires time.Time
}

// Bytes implements [lru.Sized].
func (n namesakes) Bytes() int { return 256 + len(n.name) }

// senderName returns the name under which a notification shows its sender. Users choose their display names freely, and a notification
// offers no profile to check, so the user ID is appended whenever the name could be mistaken for someone else's.
func (w *Worker) senderName(ctx context.Context, u chat.UserID) string {
	if name := chat.WebhookDisplayName(u); name != "" {
		return name
	}
	encoded, err := router.Ask(ctx, w.deps.Router, user.ProfileQuery{User: u})
	var profile struct {
		Name string `json:"name"`
	}
	if err != nil || json.Unmarshal(encoded, &profile) != nil {
		return string(u)
	}
	name := cmp.Or(chat.CleanName(profile.Name), string(u)) // older releases stored names without validation
	if strings.EqualFold(name, string(u)) || !looksForged(name) && w.isUnique(ctx, u, name) {
		return name
	}
	return name + " (" + string(u) + ")"
}

// looksForged reports whether a name imitates an appended user ID, or mixes Latin letters with the Cyrillic or Greek ones that resemble them.
func looksForged(name string) bool {
	has := func(scripts ...*unicode.RangeTable) bool {
		return strings.ContainsFunc(name, func(r rune) bool { return unicode.In(r, scripts...) })
	}
	return strings.ContainsAny(name, "(（") || has(unicode.Latin) && has(unicode.Cyrillic, unicode.Greek)
}

// isUnique reports whether no user other than u is known to have the given name. A user who takes someone else's name is detected even
// from the cache, because the cache lists that other user.
func (w *Worker) isUnique(ctx context.Context, u chat.UserID, name string) bool {
	level, folded := w.deps.Level(), searchtext.Fold(name)
	if level < fsm.Level3 { // older nodes cannot search users
		return true
	}
	known, ok := w.namesakes.Get(folded)
	if !ok || time.Now().After(known.expires) {
		query := usersearch.Query{Text: name, Limit: usersearch.FoundMax, IncludeHidden: level >= fsm.Level4}
		matches, err := router.AskAll(ctx, w.deps.Router, query, feedWait)
		if err != nil {
			return false
		}
		known = namesakes{name: folded, expires: time.Now().Add(namesakesTTL)}
		for _, match := range slices.Concat(matches...) {
			if len(known.users) < 2 && searchtext.Fold(cmp.Or(match.Name, string(match.User))) == folded {
				known.users = append(known.users, match.User)
			}
		}
		w.namesakes.Put(folded, known)
	}
	return !slices.ContainsFunc(known.users, func(other chat.UserID) bool { return other != u })
}
