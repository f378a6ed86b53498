package gateway

import (
	"context"
	"encoding/hex"
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/sniff"
	"github.com/chatnode/chatnode/service/files"
)

// The methods in this file serve history imports. Unlike the others, they do not require ref.User to be a member, because the author of an
// old message may have left. The caller must have authorized the import, and the placement map must be known.

// Import stores a whole file as an upload of ref.User. A retry starts over, unless the upload is complete.
func (s *Service) Import(ctx context.Context, ref Ref, body Body) (Progress, error) {
	if body.Bytes > s.cfg.MaxBytes {
		return Progress{}, s.errTooLarge()
	}
	key := files.Key{FileKey: ref.key()}
	u, err := s.replicator.Find(ctx, s.replicas(ref.Conv), key, ref.User)
	switch {
	case err != nil:
		return Progress{}, err
	case !u.Exists():
		u.Upload = files.Upload{Key: key, By: ref.User, Length: body.Bytes}
	case u.Length != body.Bytes:
		return Progress{}, files.ErrIDInUse()
	case u.Done:
		p := progressOf(&u.State)
		return p, checkSameContent(body, p)
	default:
		u.Restart()
	}
	return s.append(ctx, u, body)
}

// DescribeImported is like [Service.Describe] for one attachment of an imported message. It returns an error with the code `invalid` if
// the upload is missing, incomplete or already attached to a message.
func (s *Service) DescribeImported(ctx context.Context, ref Ref, into *chat.Attachment) error {
	f, info, ok, err := s.unsent(ctx, ref, s.replicator.Claim)
	if err != nil {
		return err
	}
	if !ok {
		return chat.E(op, chat.Invalid, fmt.Sprintf("%s has no completed upload %s in this conversation: upload the file first", ref.User, ref.ID), nil)
	}
	into.Size, into.SHA256, into.Preview = uint64(f.Size), hex.EncodeToString(f.Sum[:]), uint64(f.Preview)
	into.Type = sniff.ResolveType(f.Type, into.Type)
	if into.Width == 0 && into.Height == 0 {
		into.Width, into.Height = uint64(info.Width), uint64(info.Height)
	}
	return nil
}
