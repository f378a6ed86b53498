package writes

import (
	"context"
	"crypto/sha256"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

const sourceWait = 10 * time.Second // the timeout for reading the message to forward

func (m *Outgoing) isForward() bool { return m.forwards }

// copySource fills in the content of the message to forward, and copies that message's files.
func (s *Sender) copySource(ctx context.Context, m *Outgoing) error {
	if err := readSource(ctx, s.backend, &m.who, m.source, &m.cmd); err != nil {
		return err
	}
	err := s.copyFiles(ctx, &m.who, m.source.Conv, &m.cmd)
	if err == nil || wire.FaultOf(chat.CodeOf(err)).Retry {
		return err
	}
	m.cmd.Attachments = nil // the state machine recognizes a retry by its origin, not by its attachments
	m.onlyAsRetry(err)
	return nil
}

// readSource copies the source message, as the sender can currently read it, into the command `a`.
//
// It is not an error here if the message to forward is missing. An earlier attempt may already have forwarded the message, and only the
// state machine knows whether it did.
func readSource(ctx context.Context, b Backend, who *auth.Principal, from wire.Source, a *conv.Append) error {
	reading, cancel := context.WithTimeout(ctx, sourceWait)
	defer cancel()
	src, err := router.Ask(reading, b, reads.SourceQuery{Conv: from.Conv, Seq: from.Seq, User: queries.ReaderOf(who), Peer: chat.DirectPeer(a.Conv, a.Sender)})
	if a.SourceGone = chat.CodeOf(err) == chat.NotFound; a.SourceGone {
		return nil
	}
	if err != nil {
		return err
	}
	copyMessage(a, from, &src)
	return nil
}

// copyMessage makes the command `a` a forward of the message src.
func copyMessage(a *conv.Append, from wire.Source, src *reads.Source) {
	content := src.Content()
	a.Text, a.ContentType, a.Attachments, a.Preview = src.Text, src.ContentType, content.Attachments, content.Preview
	a.Data = content.Data
	a.Forward = &chat.Origin{Sender: src.Sender, TimeMS: src.TimeMS}
	if first := content.Forward; first != nil { // keep the original author, but not the source conversation, which the new readers may not see
		a.Forward.Sender, a.Forward.TimeMS = first.Sender, first.TimeMS
	}
	if src.Shared || from.Conv == a.Conv {
		a.Forward.Conv, a.Forward.Seq, a.Forward.Title = from.Conv, from.Seq, src.Title
	}
}

// derivedID returns a deterministic ID for an action that the node performs on behalf of a message, so that every retry uses
// the same ID. It keeps the timestamp, version and variant of the message's UUID.
func derivedID(id chat.ClientID, purpose string) chat.ClientID {
	sum := sha256.Sum256(append(id[:], purpose...))
	copy(id[9:], sum[:])
	return id
}
