package listindexer

import (
	"context"
	"slices"
	"sync"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/listindex"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// boardsUsed is the number of the meta group's replicas to which a node reports. One that responds is enough.
const boardsUsed = 3

// lease is a board's latest grant to this node.
type lease struct {
	grant
	homes []shard.SlotSet
	until int64 // as mono.Now
}

// IsRead reports whether an encoded request should be passed to [Indexer.Answer].
func IsRead(req []byte) bool {
	return len(req) > 1 && (req[1] == fsm.QueryListIndex || req[1] == fsm.QueryListLease)
}

// Answer executes a [listindex.Query] or another node's exchange with this node's board, and appends the result to dst.
func (x *Indexer) Answer(dst []byte, g shard.GroupID, req []byte) ([]byte, error) {
	h, rest, err := fsm.CutReadHeader(req)
	if err != nil {
		return dst, err
	}
	if h.Kind == fsm.QueryListLease {
		var e exchange
		if !flat.Decode(rest, e.walk) {
			return dst, fsm.ErrRead()
		}
		return flat.Encode(dst, new(x.board.exchange(&e)).walk), nil
	}
	a := listindex.Answer{Behind: x.behind(shard.SlotOf(h.Key))}
	err = x.deps.Read(g, func(r fsm.Reader) error { // not the router's view, because of invariant I4
		holding, err := fsm.ReadHolding(r, uint32(g))
		if err == nil && !holding.ServesKey(h.Key) {
			err = fsm.ErrMoved()
		}
		if err == nil {
			a.Index, err = listindex.Read(r, uint32(g), chat.UserID(h.Key))
		}
		return err
	})
	return flat.Encode(dst, a.Walk), err
}

// behind returns the slots whose acknowledged changes may be missing from the indexes in the slot `home`.
func (x *Indexer) behind(home shard.Slot) shard.SlotSet {
	x.mu.Lock()
	defer x.mu.Unlock()
	all, now := shard.AllSlots(), mono.Now()
	for _, l := range x.leases {
		for i := 0; now < l.until && i < len(l.homes); i++ {
			if l.homes[i].Has(home) {
				all = all.Intersection(l.silent.Union(l.owing[i]))
			}
		}
	}
	return all
}

// renew sends this node's reports to the boards, and renews its leases. It does not wait for the boards.
func (x *Indexer) renew(ctx context.Context, m *shard.Map, calls *sync.WaitGroup) {
	var homes []shard.SlotSet // also of the groups that this node follows, so that a new leader has a lease at once
	for _, g := range x.deps.Groups() {
		if m.SlotSum(g) != 0 {
			homes = append(homes, m.SlotsOf(g))
		}
	}
	if len(homes) == 0 {
		return
	}
	boards := m.Groups[shard.Meta].Replicas
	boards = boards[:min(len(boards), boardsUsed)]
	tickets := x.tickets(boards)
	reports := x.reports(ctx)
	for i, node := range boards {
		calls.Go(func() { x.call(ctx, node, &exchange{tickets[i], reports, homes}) })
	}
}

// tickets returns the latest ticket of each board, and forgets the expired leases of other nodes.
func (x *Indexer) tickets(boards []shard.NodeID) []ticket {
	x.mu.Lock()
	defer x.mu.Unlock()
	tickets := make([]ticket, len(boards))
	for node, l := range x.leases {
		if i := slices.Index(boards, node); i >= 0 {
			tickets[i] = l.ticket
		} else if mono.Now() > l.until {
			delete(x.leases, node)
		}
	}
	return tickets
}

// reports returns the reports of the Raft groups whose leadership is confirmed in time.
func (x *Indexer) reports(ctx context.Context) (all []report) {
	ctx, cancel := context.WithTimeout(ctx, reportEvery)
	defer cancel()
	groups := x.tracking()
	confirmed := make(chan *Group, len(groups))
	for _, g := range groups {
		x.deps.ConfirmLeader(g.id, func(err error) {
			if err != nil {
				confirmed <- nil
			} else {
				confirmed <- g
			}
		})
	}
	for range groups {
		select {
		case g := <-confirmed:
			if g != nil {
				all = g.report(all)
			}
		case <-ctx.Done():
			return all
		}
	}
	return all
}

func (x *Indexer) call(ctx context.Context, node shard.NodeID, e *exchange) {
	ctx, cancel := context.WithTimeout(ctx, leaseLife)
	defer cancel()
	l := &lease{homes: e.homes, until: mono.Now() + int64(leaseLife-driftMax/4)}
	if node == x.deps.Self {
		l.grant = x.board.exchange(e)
	} else {
		h := fsm.ReadHeader{Kind: fsm.QueryListLease, Level: wire.Stale}
		req, _ := h.Append(nil) // fails only for a long key
		b, err := x.deps.Remote.Read(ctx, node, shard.Meta, flat.Encode(req, e.walk))
		if err != nil || !flat.Decode(b, l.walk) || len(l.owing) != len(l.homes) {
			return // without any lease, lists ask all Raft groups
		}
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	if old := x.leases[node]; old == nil || old.until <= l.until {
		x.leases[node] = l
	}
}
