package writes

import (
	"context"
	"crypto/sha256"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// historyPagesMax limits the search for the role that a former member had.
const historyPagesMax = 10

// checkUnfinalized applies the access rules of feature level 5 while the state machine does not. It uses only queries that older nodes
// know. A concurrent change or a failed read lets the request through.
func checkUnfinalized(b Backend, req wire.Request, caller chat.UserID) fsm.Result {
	level := b.Level()
	if level >= fsm.Level5 || actsAsApp(b) {
		return fsm.Result{}
	}
	ctx, cancel := context.WithTimeout(context.Background(), b.RoundTrip().Timeout(accountWait))
	defer cancel()
	e := edge{b, req.Head().Conv, caller}
	switch req := req.(type) {
	case *wire.AlterRequest:
		if req.Fields&chat.AlterOpen != 0 && req.Settings.Open {
			return e.checkPublishing(ctx)
		}
	case *wire.MembersRequest:
		if level == fsm.Level4 { // below it, only admins can add members
			return e.checkAdditions(ctx, req.Changes)
		}
	case *wire.AcceptRequest:
		if req.Listed {
			return e.checkJoin(ctx)
		}
		if level >= fsm.Level3 {
			return e.checkLink(ctx, req.Code)
		}
	}
	return fsm.Result{}
}

// edge checks one request of a caller.
type edge struct {
	backend Backend
	conv    chat.ConvID
	caller  chat.UserID
}

// info returns the conversation as a user sees it, or the zero value if they cannot read it.
func (e edge) info(ctx context.Context, user chat.UserID) (chat.Info, *rows.Conv) {
	in, _ := router.Ask(ctx, e.backend, reads.InfoQuery{Conv: e.conv, User: user, Freshness: reads.Freshness{Level: wire.Linearizable}})
	return in, &rows.Conv{ID: e.conv, Kind: in.Kind, Members: in.MemberCount, Permissions: in.Permissions}
}

func (e edge) checkPublishing(ctx context.Context) fsm.Result {
	in, row := e.info(ctx, e.caller)
	var sharedFrom chat.Seq
	if in.Policy == chat.AllHistory {
		sharedFrom = max(in.HistoryFrom, 1)
	}
	if in.Kind == chat.Channel && !row.RoleMay(in.Role, rows.Publishing(in.Open, sharedFrom, in.MsgNo)) {
		return conv.HistoryIsHidden()
	}
	return fsm.Result{}
}

func (e edge) checkAdditions(ctx context.Context, changes []chat.Change) fsm.Result {
	in, row := e.info(ctx, e.caller)
	if !row.RoleMay(in.Role, rows.Invite) {
		return fsm.Result{}
	}
	for _, ch := range changes {
		if rows.ReturningRole(fsm.Level5, rows.Actor{Role: in.Role}, ch.Role, row) != ch.Role && e.leftAsReader(ctx, ch.User) != 0 {
			return conv.WasReader(ch.User)
		}
	}
	return fsm.Result{}
}

func (e edge) checkJoin(ctx context.Context) fsm.Result {
	if in, _ := e.info(ctx, e.caller); !in.Listed || in.MemberCount > 0 {
		return fsm.Result{}
	}
	page, _ := router.Ask(ctx, e.backend, reads.Query{Conv: e.conv, User: e.caller, Mode: reads.Before, Seq: 2})
	if len(page.Entries) == 1 && page.Entries[0].Device != chat.AppDevice && page.Entries[0].Device != chat.ImportDevice {
		return conv.Abandoned()
	}
	return fsm.Result{}
}

func (e edge) checkLink(ctx context.Context, code string) fsm.Result {
	link, err := router.Ask(ctx, e.backend, reads.InvitationQuery{Conv: e.conv, Hash: sha256.Sum256([]byte(code))})
	if err != nil {
		return fsm.Result{}
	}
	creator, row := e.info(ctx, link.By)
	if creator.RestrictedUntilMS > e.backend.Clock().Now().UnixMilli() {
		return fsm.Refuse(chat.NotFound, "") // as for a revoked link
	}
	if left := e.leftAsReader(ctx, e.caller); left != 0 && rows.ReturningRole(fsm.Level5, link.Sponsor(creator.Role, left), link.Role, row) != link.Role {
		return conv.WasReader(e.caller)
	}
	return fsm.Result{}
}

// leftAsReader returns the entry in which a former reader left, or 0 if the entries before their departure show no such thing.
func (e edge) leftAsReader(ctx context.Context, user chat.UserID) (left chat.Seq) {
	q := reads.Query{Conv: e.conv, User: user, Freshness: reads.Freshness{Level: wire.Linearizable}}
	own, err := router.Ask(ctx, e.backend, q)
	if err != nil {
		return 0
	}
	q.All, q.Mode, q.Seq = true, reads.Before, own.Head+1 // a former member cannot read these entries
	for range historyPagesMax {
		page, err := router.Ask(ctx, e.backend, q)
		for _, entry := range slices.Backward(page.Entries) {
			switch i := slices.IndexFunc(entry.Body.Changes, func(ch chat.Change) bool { return ch.User == user }); {
			case i < 0:
			case entry.Type == chat.MemberRemoved:
				left = entry.Seq
			case entry.Body.Changes[i].Role == chat.Reader:
				return left
			default:
				return 0
			}
			q.Mode, q.Seq = reads.Before, entry.Seq
		}
		if err != nil || !page.Before {
			break
		}
	}
	return 0
}
