package push

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/content/markdown"
	"github.com/chatnode/chatnode/service/search"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/web/locales"
	"github.com/chatnode/chatnode/wire"
)

const (
	newestMax      = 10      // messages or mentions per read
	pagesMax       = 20      // maximum pages of deleted messages to skip before the search stops
	textRunes      = 300     // characters of a message included in a notification
	sealedBytesMax = 2 << 10 // providers limit the whole payload to 4 KB
)

// message is a message that a user may be notified of.
type message struct {
	Notice
	no          chat.MsgNo
	attachments []chat.Attachment // set if the notification describes them, because the message has no text
}

// localized returns the notification for a subscription with the given locale.
func (m *message) localized(locale string) *Notice {
	n := m.Notice
	n.Locale = locale
	if len(m.attachments) > 0 {
		n.Text = cut(describeAttachments(locales.NewPrinter(locale), m.attachments))
	}
	return &n
}

// present is a message with its current text, after any edits.
type present struct {
	chat.Entry
	edit chat.Seq // the edit that supplied the text; 0 if the message is unedited
}

// presentOf applies the notes of a page to one of its entries. It returns nil if the entry is not a message, or has been deleted.
func presentOf(e chat.Entry, notes []chat.Note) *present {
	at := slices.IndexFunc(notes, func(n chat.Note) bool { return n.Seq == e.Seq })
	if e.Type != chat.Message || e.Erased() || at >= 0 && notes[at].Erased {
		return nil
	}
	if at < 0 || notes[at].Edit == 0 {
		return &present{Entry: e}
	}
	content := e.Content(&notes[at])
	e.Body.Text, e.Body.ContentType = content.Text, content.ContentType
	return &present{e, notes[at].Edit}
}

// messages returns the messages that a conversation's notification could show, most important first: the latest mention, the latest reply
// in a thread that the user follows, and, if the user wants all messages, the latest message. All are unread and not covered by an earlier
// notification.
func (w *Worker) messages(ctx context.Context, u chat.UserID, n *news) (all []message, err error) {
	if n.ring != 0 {
		return w.ringMessage(ctx, u, n)
	}
	var places []chat.Seq
	if n.Mentions > 0 {
		if places, err = w.mention(ctx, u, &n.FeedRow); err != nil {
			return nil, err
		}
	}
	if n.Answer != 0 && (n.Threads > 0 || n.choice != chat.NotifyAll) && !slices.Contains(places, n.Answer) {
		places = append(places, n.Answer)
	}
	addressed := len(places)
	if n.choice == chat.NotifyAll && !slices.Contains(places, n.Head) {
		places = append(places, n.Head)
	}
	for i, seq := range places {
		e, err := w.newest(ctx, u, n, seq, i < addressed)
		if err != nil {
			return nil, err
		}
		if e == nil || i < addressed && e.Seq != seq { // the message has been deleted, or its sender is blocked
			continue
		}
		if e.TimeMS >= n.MutedUntilMS && w.deps.Clock.Since(time.UnixMilli(e.TimeMS)) < MaxAge {
			all = append(all, w.newMessage(ctx, u, &n.FeedRow, e))
		}
	}
	return all, nil
}

// mention returns the sequence number of the latest message that mentions the user, if there is one.
func (w *Worker) mention(ctx context.Context, u chat.UserID, r *reads.FeedRow) ([]chat.Seq, error) {
	q := search.Query{User: u, Conv: r.Conv, Mentions: true, Limit: newestMax}
	req, err := q.Request()
	if err != nil {
		return nil, err
	}
	one, err := router.WithStableMap(w.deps.Router, func(m *shard.Map) ([]router.GroupRead, error) {
		one := []router.GroupRead{{Group: m.GroupOfKey(string(r.Conv)), Request: req}}
		return one, w.deps.Router.ReadEach(ctx, one, feedWait)
	})
	if err != nil || !one[0].Answered {
		return nil, chat.E("push", chat.Unavailable, "cannot read the user's mentions", err)
	}
	found, err := q.Decode(one[0].Answer)
	for _, hit := range w.blocksOf(u).Hits(ctx, found.Hits) {
		if hit.Seq > r.Head || r.Seen.Has(hit.Seq) { // later mentions get their own notification
			continue
		}
		if stale, err := w.isStale(ctx, u, r, hit.Seq); err != nil || !stale {
			return []chat.Seq{hit.Seq}, err
		}
	}
	return nil, err
}

// isStale reports whether a message after the user's read position is nevertheless not unread, because an import appended it or the user
// has read it in its thread. Such a mention must not displace an earlier one.
func (w *Worker) isStale(ctx context.Context, u chat.UserID, r *reads.FeedRow, seq chat.Seq) (bool, error) {
	if r.Erased == 0 { // which would count it
		return false, nil
	}
	q := reads.Query{Conv: r.Conv, User: u, Mode: reads.After, Seq: seq - 1, Limit: 1, Freshness: reads.Freshness{Level: wire.Leader}}
	p, err := router.Ask(ctx, w.deps.Router, q)
	if err != nil || len(p.Entries) == 0 {
		return false, err
	}
	if e := &p.Entries[0]; e.Device == chat.ImportDevice || !e.ThreadOnly {
		return e.Device == chat.ImportDevice, nil
	}
	thread, err := router.Ask(ctx, w.deps.Router, reads.ThreadQuery{Conv: r.Conv, User: u, Seq: seq, Freshness: q.Freshness})
	return thread.UnreadFrom == 0 || thread.UnreadFrom > seq, err
}

// newest returns the latest message that the user has neither read nor been notified of, with its current text. It considers only messages
// up to the sequence number `seq`, and returns nil if there is none. Replies that appear only in a thread are skipped, unless the message
// at `seq` is addressed to the user.
func (w *Worker) newest(ctx context.Context, u chat.UserID, n *news, seq chat.Seq, addressed bool) (*present, error) {
	q := reads.Query{Conv: n.Conv, User: u, Mode: reads.Before, Seq: seq + 1, Limit: newestMax, Freshness: reads.Freshness{Level: wire.Leader}}
	timeline := !addressed && n.Erased > 0 // otherwise the simpler query is enough
	for range pagesMax {
		p, err := w.messagesBefore(ctx, n, reads.MessagesQuery{Query: q, Timeline: timeline})
		if err != nil {
			return nil, err
		}
		blocked := w.blockedSenders(ctx, u, n, p.Entries)
		for _, e := range slices.Backward(p.Entries) {
			unread := e.Seq > n.Read
			if e.Device == chat.ImportDevice && e.MsgNo > n.told && unread {
				q.Limit = chat.PageEntriesMax // many more may precede it
				continue
			}
			if e.ThreadOnly {
				unread = addressed && n.Threads > 0 && e.Device != chat.ImportDevice
			}
			if !unread || e.MsgNo <= n.told {
				return nil, nil
			}
			own := e.Sender == u && !rows.ScheduledToSelf(n.Conv, u, e.Device)
			omitted := own || slices.Contains(blocked, e.Sender) || n.Seen.Has(e.Seq)
			if current := presentOf(e, p.Notes); current != nil && !omitted {
				return current, nil
			}
		}
		if !p.Before || len(p.Entries) == 0 {
			break
		}
		q.Seq = p.Entries[0].Seq
	}
	return nil, nil
}

// messagesBefore returns at least the last message that a query selects. It needs no read if that is the whole message in the row.
func (w *Worker) messagesBefore(ctx context.Context, n *news, q reads.MessagesQuery) (reads.Messages, error) {
	if n.Details != nil && n.Details.Last.Seq+1 == q.Seq {
		row := wire.FeedRow{Conv: n.Conv, MsgNo: n.MsgNo, Last: &n.Details.Last}
		if e, whole := row.Entry(); whole {
			return reads.Messages{Page: reads.Page{Entries: []chat.Entry{e}, Before: true}}, nil
		}
	}
	return router.Ask(ctx, w.deps.Router, q)
}

// blockedSenders returns at least the senders of unread entries whom the user has blocked. In a direct conversation, the state machine already
// rejects their messages.
func (w *Worker) blockedSenders(ctx context.Context, u chat.UserID, n *news, entries []chat.Entry) []chat.UserID {
	if rows.IsDirect(n.Conv) {
		return nil
	}
	if n.blocks.complete {
		return n.blocks.users
	}
	var senders []chat.UserID
	for i := range entries {
		if entries[i].MsgNo > n.told {
			senders = append(senders, entries[i].Sender)
		}
	}
	return slices.Collect(maps.Keys(w.blocksOf(u).Blocked(ctx, senders)))
}

func (w *Worker) newMessage(ctx context.Context, u chat.UserID, r *reads.FeedRow, e *present) message {
	n := Notice{User: u, Conv: r.Conv, Seq: e.Seq, Title: w.senderName(ctx, u, r, e.Sender), TimeMS: e.TimeMS, Unread: r.Unread() + uint64(r.Threads)}
	if e.ThreadOnly {
		n.Thread = e.Thread()
	}
	if title := w.conversationTitle(ctx, u, r, e.Sender); title != "" {
		n.Title, n.From = title, n.Title
	}
	var attachments []chat.Attachment
	switch {
	case !w.cfg.Preview:
	case !chat.IsPrivate(r.Conv) && e.Body.Text == "":
		attachments = e.Structure().Attachments
	case !chat.IsPrivate(r.Conv):
		n.Text = cut(plainText(e))
	case e.Body.Text == "" || len(e.Body.Text) > sealedBytesMax:
	case e.edit != 0:
		n.Sealed = &Sealed{e.Body.Text, e.Sender, chat.Edit.String(), e.Seq, e.edit}
	default:
		n.Sealed = &Sealed{e.Body.Text, e.Sender, chat.Message.String(), e.Target, e.Seq}
	}
	return message{n, e.MsgNo, attachments}
}

func plainText(e *present) string {
	if e.Body.ContentType == "text/markdown" {
		return markdown.Plain(e.Body.Text)
	}
	return e.Body.Text
}

func cut(text string) string { return cutAt(text, textRunes) }

func cutAt(text string, runes int) string {
	n := 0
	for i := range text {
		if n++; n > runes {
			return text[:i] + "…"
		}
	}
	return text
}
