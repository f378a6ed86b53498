package push

import (
	"encoding/json"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/listindex"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/content/attention"
	"github.com/chatnode/chatnode/shard"
)

const badgeMax = 999

// GroupRule parses the value of a user's [chat.NotifySetting]. It returns the default if the value is missing or malformed.
func GroupRule(value []byte) chat.Notify {
	var word string
	_ = json.Unmarshal(value, &word) // older releases stored the value without validation
	rule, _ := chat.ParseNotify(word)
	return rule
}

// readPreferences loads the preferences that apply to all of a user's conversations.
func (s *state) readPreferences(r fsm.Reader, g shard.GroupID, u chat.UserID, clock *clustertime.Clock) error {
	s.clock = clock
	rule, err := user.ReadSetting(r, uint32(g), u, chat.NotifySetting)
	if err != nil {
		return err
	}
	s.groups = GroupRule(rule)
	s.paused, err = isPaused(r, g, u, clock.Now())
	return err
}

// rule applies [attention.Rule] to the rows of a conversation list.
type rule struct{ attention.Rule }

func (s *state) rule() rule {
	return rule{attention.Rule{Groups: s.groups, NowMS: s.clock.Now().UnixMilli()}}
}

func attentionOf(r *reads.FeedRow) attention.Row {
	kind := chat.Group
	if r.Card != nil {
		kind = r.Card.Kind
	}
	return attention.Row{
		Kind: kind, Notify: r.Notify, MutedUntilMS: r.MutedUntilMS, Dismissed: r.Role == chat.NoRole || r.Flags&rows.Hidden != 0,
		Head: r.Head, Read: r.Read, Unread: r.Unread(), Mentions: uint64(r.Mentions), Threads: uint64(r.Threads), Answer: r.Answer, Here: r.Here,
		Replies: uint64(r.Replies), Seen: r.Seen.List(),
	}
}

// choice returns the user's notification preference for a conversation, ignoring whether it is muted.
func (p rule) choice(r *reads.FeedRow) chat.Notify { return p.Preference(attentionOf(r)) }

// wanted returns how many of a conversation's unread messages may trigger a notification for the user.
func (p rule) wanted(r *reads.FeedRow) uint64 { return p.Badge(attentionOf(r)) }

// badgeOf returns the sum of [rule.wanted] for the dormant conversations of a list index entry, before its RecountMS.
func (p rule) badgeOf(s *listindex.Summary) uint64 {
	if chat.NotifyDefault.In(chat.Group, p.Groups) == chat.NotifyAll {
		return s.Badge + s.GroupBadge
	}
	return s.Badge
}

// isPaused reports whether a user's do-not-disturb settings apply now.
func isPaused(r fsm.Reader, g shard.GroupID, u chat.UserID, now time.Time) (bool, error) {
	stored, err := user.ReadDoNotDisturb(r, uint32(g), u)
	if err != nil || stored == nil {
		return false, err
	}
	var pause chat.DoNotDisturb
	err = json.Unmarshal(stored, &pause)
	return pause.Active(now), err
}

// isNews reports whether the user should be notified about a conversation. If not, the pending notification is marked as handled, so the
// end of a pause causes no burst of notifications.
func (s *state) isNews(r *reads.FeedRow) bool {
	return !s.paused && s.rule().wanted(r) > 0 && s.clock.Since(time.UnixMilli(r.TimeMS)) < MaxAge
}

// badge returns the number to show on the app's icon.
func (s *state) badge(f *feed) uint64 {
	n, p := f.omitted, s.rule()
	for i := range f.rows {
		n += p.wanted(&f.rows[i])
	}
	return min(n, badgeMax)
}

// isUnread reports whether a displayed notification still refers to unread messages.
func (s *state) isUnread(r *reads.FeedRow, old shown) bool {
	return s.rule().Outstanding(attentionOf(r), old.seq, old.inThread)
}
