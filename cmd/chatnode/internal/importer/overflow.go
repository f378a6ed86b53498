package importer

import (
	"context"
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/wire/imports"
)

// This file decides whether a channel gets its overflow: the members beyond the first 10,000.

var (
	overflowNeedsUpgrade = source.Omitted("memberships", "a channel can have only 10,000 members below feature level 5; "+
		"run chatnode upgrade --finalize before the import, or finalize later and add them after chatnode channel update CHANNEL --members-max 100000")
	overflowWasOmitted = source.Omitted("memberships", "an earlier import completed the channel with 10,000 members; "+
		"at feature level 5, add them after chatnode channel update CHANNEL --members-max 100000, or import a separate copy with --prefix")
)

// raiseLimit is the entry that precedes the overflow.
var raiseLimit = imports.Entry{Type: imports.Settings, MembersMax: chat.LargeChannelMembersMax}

// overflowDigest returns the part of a conversation's source that identifies its overflow.
func (h *history) overflowDigest() string {
	if len(h.overflow) == 0 {
		return ""
	}
	return ":" + hashOf(fmt.Sprint(h.overflow))
}

// planOverflow adds the entries of the overflow to s.total, or omits the overflow if the server cannot accept it.
func (s *sender) planOverflow(ctx context.Context, state imports.State) (err error) {
	omit := func(why source.Reason) error {
		s.count(why, len(s.overflow))
		s.overflow = nil
		return nil
	}
	switch {
	case len(s.overflow) == 0:
		return nil
	case state.Head > s.total, s.Client == nil: // the limit has been raised, or there is no server to ask
	case state.Done:
		return omit(overflowWasOmitted)
	default:
		if err = s.probe(ctx, raiseLimit); chat.CodeOf(err) == chat.Invalid {
			return omit(overflowNeedsUpgrade)
		}
	}
	s.total += 1 + chat.Seq((len(s.overflow)+chat.MembersPerCommand-1)/chat.MembersPerCommand)
	return err
}
