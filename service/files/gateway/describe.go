package gateway

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"slices"
	"sync"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/files/sniff"
	"github.com/chatnode/chatnode/wire"
)

// Describe returns checked attachments with what the service knows of their uploads, which a majority of the replicas then
// keeps for the message.
//
// refusal says why they cannot be those of a new message. They may still be those of a retry, which only the log can
// tell, and are described as its first attempt was.
func (s *Service) Describe(ctx context.Context, user chat.UserID, conv chat.ConvID, list []chat.Attachment) (_ []chat.Attachment, refusal, err error) {
	list = slices.Clone(list)
	refusals, errs := make([]error, len(list)), make([]error, len(list))
	var all sync.WaitGroup
	for i := range list {
		if id, err := chat.ParseClientID(list[i].File); err == nil {
			all.Go(func() { refusals[i], errs[i] = s.describe(ctx, Ref{user, conv, id}, &list[i]) })
		}
	}
	all.Wait()
	return list, cmp.Or(refusals...), cmp.Or(errs...)
}

func (s *Service) describe(ctx context.Context, ref Ref, into *chat.Attachment) (refusal, err error) {
	a, err := s.access(ctx, ref, wire.Linearizable)
	if err == nil && a.Member && !a.Sent {
		var claimed bool
		if a.File, claimed, err = s.unsent(ctx, ref, s.spread.Claim); claimed {
			a.Reads, a.File.Type = true, sniff.Settle(a.File.Type, into.Type)
		} else if again, failed := s.access(ctx, ref, wire.Linearizable); failed == nil && again.Sent {
			a, err = again, nil // an earlier attempt has just been appended, and the replicas have ended the upload
		}
	}
	if err != nil {
		return nil, err
	}
	if a.Reads {
		into.Size, into.SHA256, into.Preview, into.Type = uint64(a.File.Size), hex.EncodeToString(a.File.Sum[:]), uint64(a.File.Preview), a.File.Type
	}
	switch {
	case !a.Member:
		return errNotFound(), nil
	case a.Sent:
		return chat.E(op, chat.Exists, fmt.Sprintf("the file %s is already attached to another message: copy it, or upload it again with a new ID", ref.ID), nil), nil
	case !a.Reads:
		return chat.E(op, chat.Invalid, fmt.Sprintf("you have no completed upload %s in this conversation: upload the file first", ref.ID), nil), nil
	}
	return nil, nil
}

// Forward is [Service.Copy] for a message that is forwarded.
func (s *Service) Forward(ctx context.Context, user chat.UserID, from chat.ConvID, file chat.ClientID, to chat.ConvID, newFile chat.ClientID) error {
	_, err := s.Copy(ctx, Ref{user, from, file}, Ref{user, to, newFile})
	return err
}

// MaxBytes is the limit of one file.
func (s *Service) MaxBytes() int64 { return s.cfg.MaxBytes }
