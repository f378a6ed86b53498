package session

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/wire"
)

// Previews makes the previews of links. The zero preview stands for a link that has none.
type Previews interface {
	// Lookup returns a preview that was fetched for the user a short while ago.
	Lookup(user chat.UserID, link string) (p chat.LinkPreview, known bool)
	// Fetch calls done once, unless it returns an error. Neither of the two blocks.
	Fetch(user chat.UserID, link string, done func(chat.LinkPreview)) error
}

const latePreviewWait = 10 * time.Second // for a quorum

// Preview answers the request preview.
func (r *Registry) Preview(ctx context.Context, user chat.UserID, link string) (*wire.Reply, error) {
	const op = "preview"
	if r.Previews == nil {
		return nil, chat.E(op, chat.Forbidden, "link previews are disabled on this server; an operator can enable them with previews.enabled", nil)
	}
	got := make(chan chat.LinkPreview, 1)
	if err := r.Previews.Fetch(user, link, func(p chat.LinkPreview) { got <- p }); err != nil {
		return nil, err
	}
	select {
	case p := <-got:
		return &wire.Reply{Type: wire.Previewed, Preview: p}, nil
	case <-ctx.Done():
		return nil, chat.E(op, chat.Timeout, "the request timed out; try again", ctx.Err())
	}
}

// WithPreview gives a message the preview of a link, if it names one. The message never waits for it and is never refused
// for it: a preview that is not ready follows in an entry of its own. The returned function takes the message's result in place of done.
func (r *Registry) WithPreview(b Backend, a *conv.Append, link string, done func(fsm.Result, error)) func(fsm.Result, error) {
	if link == "" || r.Previews == nil || !chat.ValidPreviewURL(link) || !chat.HasLink(a.Text, link) {
		return done
	}
	p, known := r.Previews.Lookup(a.Sender, link)
	if p.URL != "" {
		a.Preview = &p
	}
	late := conv.SetPreview{Conv: a.Conv, Sender: a.Sender, Device: a.Device, ClientID: derivedID(a.ClientID, "preview")}
	return func(res fsm.Result, err error) {
		done(res, err)
		if err != nil || res.Refused() || known && !res.Ack.Dup { // the first attempt of a retry may have gone without it
			return
		}
		// Whatever fails from here on, the message only goes without a preview.
		_ = r.Previews.Fetch(late.Sender, link, func(p chat.LinkPreview) {
			if p.URL != "" {
				late.Target, late.Preview = res.Ack.Seq, p
				b.Propose(late.Conv, fsm.Encode(nil, late), time.Now().Add(latePreviewWait), func(fsm.Result, error) {})
			}
		})
	}
}
