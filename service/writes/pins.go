package writes

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/lru"
	"github.com/chatnode/chatnode/internal/tuning/memlimit"
	"github.com/chatnode/chatnode/sealed"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/wire"
)

const (
	statesBytesMax = 16 << 20
	logsPerRead    = 100
)

// logStates holds the state hashes of a user's key log, which is the signed history of the user's devices and keys. It covers the log up to
// the sequence number `seen`. The hashes are cached because computing them requires one signature check per statement.
type logStates struct {
	seen   chat.Seq
	states []chat.Hash
}

// Bytes implements [lru.Sized].
func (l logStates) Bytes() int { return 256 + len(l.states)*len(chat.Hash{}) }

func (l logStates) has(p sealed.Pin) bool {
	return int(p.Number) <= len(l.states) && l.states[p.Number-1] == p.State
}

// checkPins validates the references from a signed statement about encryption keys to users' key logs (the signed histories of their
// devices and keys). It rejects the statement if a referenced state is not in the key log. Clients cannot distinguish such a statement from
// a server that withholds part of the log, so they would wait forever. One member could thus block a conversation permanently.
//
// The state machine cannot check references to users' key logs, because those logs are in other Raft groups. Checking before the command is
// proposed is safe, because key logs only grow.
func (p *Privacy) checkPins(b Backend, caller chat.UserID, req wire.Request) error {
	var pins []sealed.Pin
	switch req := req.(type) {
	case *wire.CreateRequest:
		pins = sealed.Named(req.Text)
	case *wire.KeyRequest:
		pins = sealed.Named(req.Text)
	default:
		return nil
	}
	p.once.Do(func() { p.states = lru.New[chat.UserID, logStates](memlimit.Scale(statesBytesMax)) })
	known := func(pin sealed.Pin) bool {
		l, _ := p.states.Get(pin.User)
		return l.has(pin)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 2*queries.KeysWait)
	defer cancel()
	for some := range slices.Chunk(slices.DeleteFunc(pins, known), logsPerRead) {
		of := make([]wire.KeysOf, len(some))
		for i, pin := range some {
			of[i].Conv = chat.KeyLogID(pin.User)
		}
		logs, err := queries.ReadKeys(ctx, b, caller, &wire.KeysRequest{Of: of})
		if err != nil {
			return err
		}
		for i, pin := range some {
			l, err := p.statesOf(ctx, b, caller, pin.User, logs[i])
			if err != nil {
				return err
			}
			if !l.has(pin) {
				return chat.E(req.Type().String(), chat.Invalid, "the signed statement cites an unknown state of the key history of "+string(pin.User), nil)
			}
		}
	}
	return nil
}

// statesOf returns the state hashes of a user's key log, which is the signed history of the user's devices and keys. The argument `page` is
// the first page of the log; the rest is read as needed.
func (p *Privacy) statesOf(ctx context.Context, b Backend, caller, user chat.UserID, page wire.KeyLog) (logStates, error) {
	if l, ok := p.states.Get(user); ok && l.seen == page.Head {
		return l, nil
	}
	log := sealed.NewUserLog(user)
	for {
		if page.Code == chat.Unavailable || ctx.Err() != nil {
			return logStates{}, &chat.Error{
				Op: "key", Code: chat.Unavailable,
				Msg: "the key log (device key history) of the user " + string(user) + " is unavailable; try again", NoEffect: true,
			}
		}
		for i := range page.Entries {
			_ = log.Add(&page.Entries[i], nil) // an invalid statement adds no state
		}
		if !page.More {
			break
		}
		next, err := queries.ReadKeys(ctx, b, caller, &wire.KeysRequest{Of: []wire.KeysOf{{Conv: page.Conv, After: log.Seen()}}})
		if err != nil {
			return logStates{}, err
		}
		page = next[0]
	}
	l := logStates{seen: log.Seen()}
	for number := range log.Number() {
		l.states = append(l.states, log.StateAt(number+1))
	}
	p.states.Put(user, l)
	return l, nil
}
