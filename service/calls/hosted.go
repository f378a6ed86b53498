package calls

import (
	"context"
	"fmt"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard/router"
)

const (
	checkEvery = time.Second     // the host reads the row, because a freed seat and a new epoch append no entry
	renewEvery = 5 * time.Second // several renewals can fail within [chat.CallSilenceMax]
	roundWait  = 2 * time.Second // for one read or renewal
)

// hosting identifies one epoch of a call.
type hosting struct {
	conv  chat.ConvID
	call  chat.Seq
	epoch uint64
}

// name returns the call's name in the media process.
func (k hosting) name() string { return fmt.Sprintf("%d/%d/%s", k.call, k.epoch, k.conv) }

// watch compares a call's connections with its row, and renews their seats, until it has no connections.
func (h *host) watch(key hosting) {
	confirmed, renewed := mono.Now(), mono.Now()
	for range mono.Ticks(h.ctx, checkEvery) {
		// The connections are taken before the read, so that none is judged by a row from before its seat was taken.
		connections := h.connectionsOrForget(key)
		if len(connections) == 0 {
			return
		}
		if err := h.check(key, connections); err == nil {
			confirmed = mono.Now()
		} else if mono.Since(confirmed) > chat.CallSilenceMax { // C3
			h.deps.Logger.Warn("ending the media of a call, because its conversation cannot be read", "conv", key.conv, "err", err)
			closeAll(connections)
		}
		if mono.Since(renewed) < renewEvery {
			continue
		}
		if err := h.renew(key, connections); err != nil {
			h.deps.Logger.Debug("cannot renew the seats of a call; will retry", "conv", key.conv, "err", err)
			continue
		}
		renewed = mono.Now()
	}
}

// check closes the connections whose seats are no longer in the call's row (C1).
func (h *host) check(key hosting, connections []*connection) error {
	defer contain.Recover(h.deps.Logger, contain.Call, func(error) { closeAll(connections) }) // their seats cannot be checked
	ctx, cancel := context.WithTimeout(h.ctx, h.deps.Backend.RoundTrip().Timeout(roundWait))
	defer cancel()
	call, err := router.Ask(ctx, h.deps.Backend, reads.CallQuery{Conv: key.conv, All: true})
	if err != nil && chat.CodeOf(err) != chat.NotFound { // a deleted conversation has no call
		return err
	}
	current := call.ID == key.call && call.Epoch == key.epoch
	for _, c := range connections {
		if !current || call.SeatWithID(c.user, c.seatID) < 0 {
			c.peer.Close()
		}
	}
	return nil
}

// renew reports the seats whose media is connected. The others are freed after [chat.CallSilenceMax].
func (h *host) renew(key hosting, connections []*connection) error {
	defer contain.Recover(h.deps.Logger, contain.Call, func(error) { closeAll(connections) })
	cmd := conv.RenewCall{Conv: key.conv, Call: key.call, Epoch: key.epoch}
	for _, c := range connections {
		if c.peer.Connected() && len(cmd.Seats) < chat.CallSeatsMax { // a replaced peer may not have ended yet
			cmd.Seats = append(cmd.Seats, c.seatID)
		}
	}
	if len(cmd.Seats) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(h.ctx, h.deps.Backend.RoundTrip().Timeout(roundWait))
	defer cancel()
	_, err := propose(ctx, h.deps.Backend, key.conv, cmd)
	return err
}

// release removes this server's URL from a call's row, which leaves the call without a host. The new epoch makes the participants send
// offers at once.
func (h *host) release(ctx context.Context, key hosting) {
	cmd := conv.HostCall{Conv: key.conv, Call: key.call, Epoch: key.epoch, Host: rows.CallHost{Node: h.deps.Self.Node}}
	if _, err := propose(ctx, h.deps.Backend, key.conv, cmd); err != nil {
		h.deps.Logger.Debug("cannot hand a call over; its participants will notice the end of its media", "conv", key.conv, "err", err)
	}
}

func closeAll(connections []*connection) {
	for _, c := range connections {
		c.peer.Close()
	}
}
