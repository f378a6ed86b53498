package fsm

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/invariant"
	"github.com/chatnode/chatnode/internal/sabotage"
)

// Part is a component of a Raft group's state machine, such as the Machine of fsm/conv, fsm/user or fsm/meta. It
// applies one family of commands and owns their rows. The parts of a group are independent of each other.
type Part interface {
	// Apply applies one command. A rejection is returned as a Result, whereas an error halts the group. A part returns
	// [UnknownTag] for a command that is not its own, which halts the group if no part knows the command.
	Apply(b *Tx, tag Tag, body []byte) (Result, error)
	// Raise is called before the group's feature level increases. If the part returns a rejection, the feature level stays unchanged.
	Raise(b *Tx, to Level) (Result, error)
	// End is called after the last command of each batch and before each step of a slot move. The [Part] may still fill in the
	// results of earlier commands of the batch.
	End(b *Tx) error
	// Reset discards all in-memory state. It is called when the Raft group's stored rows have been replaced, for example by a snapshot.
	Reset()
}

// Tx is the context of the batch that is being applied. A state machine [Part] may keep the pointer from Apply until End.
type Tx struct {
	W       Writer
	Group   uint32
	Index   uint64 // the batch's index in the Raft log
	Level   Level  // the feature level that applies to the current command
	TimeMS  int64  // the leader's clock when it proposed the batch
	Salt    chat.Salt
	Want    bool     // a caller is waiting for the results
	Results []Result // if Want is set, the results of the preceding commands

	// Digest summarizes the history of each conversation that the batch has extended. A replica stops if its digest differs from the
	// others', so every version must compute the same value, whatever it has cached.
	Digest uint64

	Sink     Sink     // receives events; nil if there is no subscriber
	Listener Listener // Sink, if it implements Listener
	Feeds    FeedSink // Sink, if it implements FeedSink

	parts    []Part
	holding  *SlotOwnership
	journal  journal
	erasedAt uint64 // see [Tx.EraseCommand]
}

// timeMaxMS is the largest timestamp that a UUIDv7 can hold, in the year 10889. Clamping batch times to it keeps time
// arithmetic from overflowing, whatever a leader's clock reports.
const timeMaxMS = 1<<48 - 1

// group is a [Machine] that is composed of parts.
type group struct {
	tx Tx // tx.Level is 0 until the feature level and the slot ownership have been loaded
}

// New returns the state machine of a Raft group, composed of the given parts.
func New(id uint32, parts ...Part) Machine { return &group{tx: Tx{Group: id, parts: parts}} }

// SetSink implements [Machine].
func (g *group) SetSink(s Sink) {
	g.tx.Sink = s
	g.tx.Listener, _ = s.(Listener)
	g.tx.Feeds, _ = s.(FeedSink)
}

// Reset implements [Machine].
func (g *group) Reset() {
	g.tx.Level, g.tx.erasedAt = 0, 0
	for _, p := range g.tx.parts {
		p.Reset()
	}
}

// Level implements [Machine].
func (g *group) Level(r Reader) (_ Level, err error) {
	if g.tx.Level == 0 {
		if g.tx.holding, err = ReadHolding(r, g.tx.Group); err != nil {
			return 0, err
		}
		g.tx.Level, err = ReadLevel(r, g.tx.Group)
	}
	return g.tx.Level, err
}

// Apply implements [Machine].
func (g *group) Apply(w Writer, index uint64, payload []byte, dst []Result) ([]Result, error) {
	g.tx.Results, g.tx.Want = dst, true
	err := g.run(w, index, payload)
	dst, g.tx.Results = g.tx.Results, nil
	return dst, err
}

// Replay implements [Machine].
func (g *group) Replay(w Writer, index uint64, payload []byte) error {
	g.tx.Want = false
	return g.run(w, index, payload)
}

func (g *group) run(w Writer, index uint64, payload []byte) error {
	batch, err := ReadBatch(payload)
	if err != nil {
		return err
	}
	if batch.Level > LevelMax {
		return invariant.Broken("the Raft log contains an entry of a feature level that this version does not support: upgrade this node",
			"level", batch.Level, "known", LevelMax, "index", index)
	}
	if _, err := g.Level(w); err != nil {
		return err
	}
	b := &g.tx
	if b.Want {
		b.Results = slices.Grow(b.Results, batch.Count)
	}
	b.Index, b.Digest, b.TimeMS = index, 0, min(max(batch.Stamp.TimeMS, 0), timeMaxMS)
	b.writeTo(w)
	defer b.writeTo(nil)
	for {
		salt, cmd, ok := batch.Next()
		if !ok {
			break
		}
		b.Salt = salt
		res, err := g.apply(cmd)
		if err != nil {
			return err
		}
		if b.Want {
			b.Results = append(b.Results, res)
		}
	}
	if d, ok := w.(Digester); ok {
		d.Digest(b.Digest)
	}
	return b.end()
}

// end lets each component ([Part]) of the state machine flush the writes that the component has deferred.
func (b *Tx) end() error {
	for _, p := range b.parts {
		if err := p.End(b); err != nil {
			return err
		}
	}
	return nil
}

// apply applies one command. A rejection is returned in the result. An error halts the Raft group: the command was valid on the
// node that proposed it, so skipping it could make the replicas diverge.
func (g *group) apply(cmd []byte) (Result, error) {
	tag, body, err := Split(cmd)
	if err != nil {
		return Result{}, err
	}
	if Needs(cmd) > g.tx.Level {
		return Refuse(chat.UnsupportedVer, "this operation requires a higher feature level than the Raft group has: see `chatnode upgrade`"), nil
	}
	switch tag {
	case TagRaiseLevel:
		return g.raise(body)
	case TagAttempt:
		return g.attempt(body)
	case TagForgetRequests:
		return Result{}, g.tx.forgetRequests(body)
	}
	if g.tx.holding != nil && !g.tx.servesCommand(tag, body) {
		return g.tx.Moved(), nil
	}
	for _, p := range g.tx.parts {
		res, err := p.Apply(&g.tx, tag, body)
		if err == nil || chat.CodeOf(err) != chat.UnknownType {
			return res, err
		}
	}
	return Result{}, UnknownTag(tag)
}

// raise increases the group's feature level. It has no effect if the level has already been reached. A level that this
// binary does not support halts the group.
func (g *group) raise(body []byte) (Result, error) {
	c, err := Read[RaiseLevel](body)
	if err != nil || c.To <= g.tx.Level {
		return Result{}, err
	}
	for _, p := range g.tx.parts {
		if res, err := p.Raise(&g.tx, c.To); err != nil || res.Code != chat.OK {
			return res, err
		}
	}
	if c.To > LevelMax {
		return Result{}, invariant.Broken("the Raft group was raised to a feature level that this version does not support: upgrade this node",
			"level", c.To, "known", LevelMax)
	}
	g.tx.Level = c.To
	return Result{}, WriteLevel(g.tx.W, g.tx.Group, c.To)
}

// Erase schedules a purge of data from the replica's files. The purge removes the old values of the rows with the keys `first`
// to `last`, and the Raft log up to the current entry. Erase does not affect the replicated state.
func (b *Tx) Erase(first, last []byte) {
	if w, ok := b.W.(Eraser); ok && !sabotage.KeepBody() {
		w.Erase(first, last, b.TimeMS)
	}
}
