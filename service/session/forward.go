package session

import (
	"context"
	"crypto/sha256"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

const sourceWait = 10 * time.Second // for the group of a message that is forwarded

// Forward fills the command of a forward with the message that it copies, and copies its files. It returns the function that
// takes the result instead of done.
func (r *Registry) Forward(
	ctx context.Context, b Backend, who *auth.Principal, from wire.Source, a *conv.Append, done func(fsm.Result, error),
) (func(fsm.Result, error), error) {
	if err := readSource(ctx, b, who, from, a); err != nil {
		return done, err
	}
	err := r.copyFiles(ctx, from.Conv, a)
	if err == nil || wire.FaultOf(chat.CodeOf(err)).Retry {
		return done, err
	}
	a.Attachments = nil // the log knows a retry by its origin
	return onlyAsRetry(a, err, done), nil
}

// readSource fills a command with a message as the sender can read it now.
//
// A source that is gone is no error here. An earlier attempt may have copied it, and only the log knows that.
func readSource(ctx context.Context, b Backend, who *auth.Principal, from wire.Source, a *conv.Append) error {
	if err := Authorize(who, auth.Read, nil); err != nil { // a key that only sends could otherwise read by its copies
		return err
	}
	reading, cancel := context.WithTimeout(ctx, sourceWait)
	defer cancel()
	src, err := router.Ask(reading, b, reads.SourceQuery{Conv: from.Conv, Seq: from.Seq, User: a.Sender, Peer: chat.DirectPeer(a.Conv, a.Sender)})
	if a.SourceGone = chat.CodeOf(err) == chat.NotFound; a.SourceGone {
		return nil
	}
	if err != nil {
		return err
	}
	content := src.Content()
	a.Text, a.ContentType, a.Attachments, a.Preview = src.Text, src.ContentType, content.Attachments, content.Preview
	a.Forward = &chat.Origin{Sender: src.Sender, TimeMS: src.TimeMS}
	if first := content.Forward; first != nil { // its place is left out: it was meant for other readers
		a.Forward.Sender, a.Forward.TimeMS = first.Sender, first.TimeMS
	}
	if src.Shared || from.Conv == a.Conv {
		a.Forward.Conv, a.Forward.Seq, a.Forward.Title = from.Conv, from.Seq, src.Title
	}
	return nil
}

// derivedID makes the id of something that the node does on behalf of a message, the same for every retry of it. It keeps the
// time, version and variant of the message's id.
func derivedID(id chat.ClientID, purpose string) chat.ClientID {
	sum := sha256.Sum256(append(id[:], purpose...))
	copy(id[9:], sum[:])
	return id
}

// reactors answers the request reactions.
func reactors(ctx context.Context, b Backend, user chat.UserID, req *wire.ReactionsRequest) (*wire.Reply, error) {
	page, err := router.Ask(ctx, b, reads.ReactorsQuery{
		Conv: req.Conv, Seq: req.Target, User: user, Text: req.Text, After: chat.UserID(req.Place), Limit: int(req.Limit),
	})
	return &wire.Reply{Type: wire.Reacted, Conv: req.Conv, Reactors: wire.Reactors{Who: page.List, Before: string(page.Next)}}, err
}
