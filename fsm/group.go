package fsm

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/invariant"
	"github.com/chatnode/chatnode/internal/sabotage"
)

// Part applies the commands of one kind of thing, and owns their rows: the Machine of
// fsm/conv, fsm/user or fsm/meta. A group is made of parts that know nothing of each other.
type Part interface {
	// Apply applies one command. A refusal is a result; an error halts the group, as
	// [UnknownTag] does when no part knows the command.
	Apply(b *Tx, tag Tag, body []byte) (Result, error)
	// Raise is called before the group's level rises. A refusal keeps it as it is.
	Raise(b *Tx, to Level) (Result, error)
	// End is called behind the last command of each batch and before a step of a move, and may complete results.
	End(b *Tx) error
	// Reset forgets everything in memory: the rows were replaced.
	Reset()
}

// Tx is one batch while it is applied. Parts may keep the pointer from Apply to End.
type Tx struct {
	W       Writer
	Group   uint32
	Index   uint64 // of the batch in the group's log
	Level   Level  // that holds for the present command
	TimeMS  int64  // the leader's clock when it proposed the batch
	Salt    chat.Salt
	Want    bool     // somebody waits for the results
	Results []Result // if so, of the commands before the present one

	Sink     Sink     // nil when nobody listens
	Listener Listener // the sink, where it can say what it wants
	Feeds    FeedSink // the sink, where it wants to know of feeds

	parts    []Part
	holding  *SlotOwnership
	journal  journal
	erasedAt uint64 // see [Tx.EraseCommand]
}

// timeMaxMS is the last millisecond that a UUIDv7 can name, in the year 10889:
// sums of times stay far from overflow whatever a clock says.
const timeMaxMS = 1<<48 - 1

// group is the machine of parts.
type group struct {
	tx Tx // its level is 0 until that and its holding are read
}

// New makes the machine of a group.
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
	b.Index, b.TimeMS = index, min(max(batch.Stamp.TimeMS, 0), timeMaxMS)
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
	return b.end()
}

// end lets the parts write what they have put off.
func (b *Tx) end() error {
	for _, p := range b.parts {
		if err := p.End(b); err != nil {
			return err
		}
	}
	return nil
}

// apply applies one command. An error, other than a refusal in the result, halts
// the group: the command is in the log, so it was known and well-formed where it
// was proposed.
func (g *group) apply(cmd []byte) (Result, error) {
	tag, body, err := Split(cmd)
	if err != nil {
		return Result{}, err
	}
	if LevelOf(tag) > g.tx.Level {
		return Refuse(chat.UnsupportedVer, "this operation requires a higher feature level than the Raft group has: see `chatnode upgrade`"), nil
	}
	if tag == TagRaiseLevel {
		return g.raise(body)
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

// raise raises the level. One that is reached already changes nothing; one that this
// binary does not know halts the group.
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

// Erase says that earlier contents of rows from first to last may stay in no file of the
// replica, nor may the log up to the present entry. The state does not depend on it.
func (b *Tx) Erase(first, last []byte) {
	if w, ok := b.W.(Eraser); ok && !sabotage.KeepBody() {
		w.Erase(first, last, b.TimeMS)
	}
}
