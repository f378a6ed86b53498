package push

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/search"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

const (
	newestMax      = 10      // messages or mentions that are read at a time
	pagesMax       = 20      // of deleted messages that are passed over
	textRunes      = 300     // of a message
	sealedBytesMax = 2 << 10 // providers take 4 KB in all
)

// message is one that a user may be told of.
type message struct {
	Notice
	no chat.MsgNo
}

// present is a message with its present text.
type present struct {
	chat.Entry
	edit chat.Seq // that has the text, 0 for none
}

// messages gives what a user may be told of in a conversation, the more important first: the newest mention, the newest
// answer in a thread that the user follows, and, if they want all, the newest message. They are unread and no older notice has covered them.
func (w *Worker) messages(ctx context.Context, u chat.UserID, n *news) (all []message, err error) {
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
		if e == nil || i < addressed && e.Seq != seq { // deleted meanwhile
			continue
		}
		if e.TimeMS >= n.MutedUntilMS && time.Since(time.UnixMilli(e.TimeMS)) < MaxAge {
			all = append(all, message{w.notice(ctx, u, &n.FeedRow, e), e.MsgNo})
		}
	}
	return all, nil
}

// mention gives the place of the newest message that mentions a user, if there is one.
func (w *Worker) mention(ctx context.Context, u chat.UserID, r *reads.FeedRow) ([]chat.Seq, error) {
	q := search.Query{User: u, Conv: r.Conv, Mentions: true, Limit: newestMax}
	req, err := q.Request()
	if err != nil {
		return nil, err
	}
	one, err := router.WithStableMap(w.deps.Reader, func(m *shard.Map) ([]router.GroupRead, error) {
		one := []router.GroupRead{{Group: m.GroupOfKey(string(r.Conv)), Request: req}}
		return one, w.deps.Reader.ReadEach(ctx, one, feedWait)
	})
	if err != nil || !one[0].Answered {
		return nil, chat.E("push", chat.Unavailable, "cannot read the user's mentions", err)
	}
	found, err := q.Decode(one[0].Answer)
	for _, hit := range found.Hits {
		if hit.Seq <= r.Head { // later ones get a notice of their own
			return []chat.Seq{hit.Seq}, err
		}
	}
	return nil, err
}

// newest gives the newest message up to seq that is news to a user, with its present text; nil if there is none.
// Thread-only answers are passed over, unless the message at seq is addressed to the user.
func (w *Worker) newest(ctx context.Context, u chat.UserID, n *news, seq chat.Seq, addressed bool) (*present, error) {
	q := reads.Query{Conv: n.Conv, User: u, Mode: reads.Before, Seq: seq + 1, Limit: newestMax, Freshness: reads.Freshness{Level: wire.Leader}}
	timeline := !addressed && n.Erased > 0 // with none of them unread, the older read will do, which every level has
	for range pagesMax {
		p, err := router.Ask(ctx, w.deps.Reader, reads.MessagesQuery{Query: q, Timeline: timeline})
		if err != nil {
			return nil, err
		}
		for _, e := range slices.Backward(p.Entries) {
			unread := e.Seq > n.Read
			if e.ThreadOnly {
				unread = addressed && n.Threads > 0
			}
			if !unread || e.MsgNo <= n.told {
				return nil, nil
			}
			at := slices.IndexFunc(p.Notes, func(n chat.Note) bool { return n.Seq == e.Seq })
			if e.Type != chat.Message || e.Sender == u || e.Erased() || at >= 0 && p.Notes[at].Erased {
				continue
			}
			if at < 0 || p.Notes[at].Edit == 0 {
				return &present{Entry: e}, nil
			}
			e.Body.Text = p.Notes[at].Text
			return &present{e, p.Notes[at].Edit}, nil
		}
		if !p.Before || len(p.Entries) == 0 {
			break
		}
		q.Seq = p.Entries[0].Seq
	}
	return nil, nil
}

func (w *Worker) notice(ctx context.Context, u chat.UserID, r *reads.FeedRow, e *present) Notice {
	n := Notice{User: u, Conv: r.Conv, Seq: e.Seq, Title: w.name(ctx, e.Sender), TimeMS: e.TimeMS, Unread: r.Unread() + uint64(r.Threads)}
	if e.ThreadOnly {
		n.Thread = e.Thread()
	}
	if r.Card != nil && r.Card.Kind != chat.Direct && chat.CleanName(r.Card.Title) != "" {
		n.Title, n.From = chat.CleanName(r.Card.Title), n.Title
	}
	switch {
	case !w.cfg.Preview:
	case !chat.IsPrivate(r.Conv):
		n.Text = cut(cmp.Or(e.Body.Text, inWords(e.Structure().Attachments)))
	case e.Body.Text == "" || len(e.Body.Text) > sealedBytesMax:
	case e.edit != 0:
		n.Sealed = &Sealed{e.Body.Text, e.Sender, chat.Edit.String(), e.Seq, e.edit}
	default:
		n.Sealed = &Sealed{e.Body.Text, e.Sender, chat.Message.String(), e.Target, e.Seq}
	}
	return n
}

func cut(text string) string {
	n := 0
	for i := range text {
		if n++; n > textRunes {
			return text[:i] + "…"
		}
	}
	return text
}

// name is how others see a user.
func (w *Worker) name(ctx context.Context, u chat.UserID) string {
	b, err := router.Ask(ctx, w.deps.Reader, user.ProfileQuery{User: u})
	var p struct {
		Name string `json:"name"`
	}
	if err != nil || json.Unmarshal(b, &p) != nil {
		return string(u)
	}
	return cmp.Or(chat.CleanName(p.Name), string(u)) // older releases stored any name or title
}
