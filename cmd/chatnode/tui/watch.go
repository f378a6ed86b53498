package tui

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/content/attention"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/wire"
)

const (
	rowsMax    = 1000            // maximum number of conversations loaded at startup
	watchAgain = 5 * time.Second // retry delay after the list fails to load
)

// watch loads the conversation list and sends the list, followed by all later updates, to the event loop.
func (m *model) watch() {
	for m.ctx.Err() == nil {
		rows, pause := 0, watchAgain
		for f, err := range m.o.Client.WatchFeed(m.ctx, client.FeedQuery{Limit: wire.FeedRowsMax, Last: true}) {
			if r, ok := errors.AsType[*client.RewoundError](err); ok {
				m.tell(r)
				pause = 0
				break
			}
			if err != nil {
				m.tell(failedMsg{err})
				break
			}
			m.tell(feedMsg(f.Rows))
			for rows += len(f.Rows); f.Before != "" && rows < rowsMax; rows += len(f.Rows) {
				if f, err = m.o.Client.Feed(m.ctx, client.FeedQuery{Before: f.Before, Limit: wire.FeedRowsMax, Last: true}); err != nil {
					break // keep the conversations loaded so far
				}
				m.tell(feedMsg(f.Rows))
			}
		}
		mono.Sleep(m.ctx, pause)
	}
}

// generatedID matches the random IDs that the SDKs create. A group without a title keeps any other ID as its name, because commands take it.
var generatedID = regexp.MustCompile(`[0-9a-f]{20}$`)

// Title returns the name of a conversation as it is shown to the user whose ID is `me`.
func Title(r *wire.FeedRow, me chat.UserID) string {
	if r.Conv == chat.SavedID(me) || r.Conv == chat.PrivateDirectID(me, me) {
		return savedTitle
	}
	if len(r.Others) > 0 && generatedID.MatchString(string(r.Conv)) {
		names := make([]string, len(r.Others))
		for i, u := range r.Others {
			names[i] = string(u)
		}
		if shown := uint64(len(names)) + 1; r.Members > shown {
			return fmt.Sprintf("%s +%d", strings.Join(names, ", "), r.Members-shown)
		}
		return strings.Join(names, ", ")
	}
	return cmp.Or(chat.CleanName(r.Title), string(chat.DirectPeer(r.Conv, me)), strings.TrimPrefix(string(r.Conv), string(chat.PrivateID(""))))
}

// Unread returns the unread count to display. It returns 0 for a conversation that the user has left, because nodes
// that run an older version keep counting unread messages for former members.
func Unread(r *wire.FeedRow) uint64 {
	if r.Role == chat.NoRole {
		return 0
	}
	return r.Unread + r.Threads
}

// isSilent reports whether the preference that the user has chosen for a conversation excludes all of its unread messages.
func isSilent(r *wire.FeedRow) bool {
	var rule attention.Rule
	row := attention.Row{Notify: r.Notify, Mentions: r.Mentions, Threads: r.Threads, Replies: r.Replies, Answer: r.Answer}
	return rule.Preference(row) != chat.NotifyAll && rule.Badge(row) == 0
}

// feed applies updates from the server to the conversation list.
func (m *model) feed(rows []wire.FeedRow) {
	for i := range rows {
		r := &rows[i]
		if r.Deleted && m.isOpen(r.Conv) {
			m.leave()
			m.writing, m.notice = false, "this conversation was deleted"
		}
		if old, known := m.list.find(r.Conv); known && old.version > r.Version && !r.Deleted {
			continue
		}
		if r.Kind != 0 || m.titles[r.Conv] == "" {
			m.titles[r.Conv] = Title(r, m.me)
		}
		m.titles[r.Conv] = m.titleOf(r.Conv, m.titles[r.Conv])
		if m.isOpen(r.Conv) {
			m.open.title = m.titles[r.Conv]
		}
		if r.Deleted || r.Hidden || r.Blocked && r.MsgNo == 0 || r.Archived && Unread(r) == 0 {
			m.list.remove(r.Conv)
			continue
		}
		unread := Unread(r)
		if m.isReading(r.Conv) {
			unread = 0 // the server has not yet received the new read position
		}
		m.list.put(row{
			conv: r.Conv, version: r.Version, title: m.titles[r.Conv], unread: unread, marked: r.MarkedUnread, at: time.UnixMilli(r.TimeMS),
			pinned: r.Pinned, mutedUntilMS: r.MutedUntilMS,
			threads: r.Threads > 0, silent: isSilent(r),
		})
	}
}
