package fsm

import (
	"cmp"
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/sabotage"
)

// The time limits for late requests. They are compared with the timestamps of the Raft log, never with a node's own clock.
const (
	// ConcurrentMS is how long after a request's arrival a change still counts as concurrent with it, so that either order is correct.
	ConcurrentMS = 250
	// AttemptLifeMS is how long after its arrival a request can be applied. It is well above the time for which a node retries.
	AttemptLifeMS = 60_000
	// RememberMS is the least time for which requests and the changes of subjects are remembered.
	RememberMS = 3600_000
)

// Digest is a hash that identifies a request or a subject without revealing either.
type Digest [16]byte

// Attempt wraps a command that overwrites state, so that a delayed copy cannot undo a later change (ADR 0112). The router adds it to the
// commands that package fsm/late selects. An Attempt is routed like the command inside it.
//
// Unless the command is rejected, the result's Data is an [Outcome].
type Attempt struct {
	Command   []byte
	ID        Digest   // the same for every attempt of one request; zero if the command detects its own retries
	Subjects  []Digest // what the command overwrites
	ArrivedMS int64    // when the request reached the node that proposes it, on the clock of the Raft log
	Origin    uint64   // identifies the process that proposes it
	Number    uint64   // orders the requests of one Origin
}

// Tag implements [Command].
func (Attempt) Tag() Tag { return TagAttempt }

// AppendBody implements [Command].
func (c Attempt) AppendBody(b []byte) []byte { return Write(b, c) }

// Walk implements [Walker].
func (c *Attempt) Walk(f *Codec) {
	Bytes(f, 1, &c.Command)
	Hash(f, 2, c.ID[:])
	List(f, 3, &c.Subjects, 0, func(d *Digest, f *Codec) { Hash(f, 1, d[:]) })
	Uint(f, 4, &c.ArrivedMS, timeMaxMS)
	Uint(f, 5, &c.Origin, math.MaxUint64)
	Uint(f, 6, &c.Number, math.MaxUint64)
}

func readAttempt(body []byte) (Attempt, error) {
	c, err := Read[Attempt](body)
	if err != nil {
		return c, err
	}
	tag, _, err := Split(c.Command)
	if tag == TagAttempt || tag == TagForgetRequests || tag == TagRaiseLevel {
		err = malformed("this command cannot be wrapped in an Attempt")
	}
	return c, err
}

func checkAttempt(holds Level, body []byte, checks []func(Tag, []byte) error) error {
	c, err := readAttempt(body)
	if err != nil {
		return err
	}
	return CheckCommand(holds, c.Command, checks...)
}

// Verdict is what the state machine did with an [Attempt].
type Verdict uint8

// The verdicts. The command has been applied by this attempt only if the verdict is Applied.
const (
	Applied    Verdict = iota
	Duplicate          // an earlier attempt was applied, and this is its result
	ResultLost         // an earlier attempt was applied, but its result was too large to be remembered
	Overtaken          // a subject was changed after the request had arrived
	Superseded         // an earlier attempt was rejected, and a subject has been changed since
	Expired            // the request arrived more than [AttemptLifeMS] ago
	Early              // the request's arrival is in the future, so the proposer misjudges the clock of the Raft log
)

// Outcome is the Data of an [Attempt]'s result.
type Outcome struct {
	Verdict Verdict
	TimeMS  int64  // the timestamp of the Raft log entry, from which the proposer learns the clock of the log
	Data    []byte // the Data of the command's own result
}

// Walk implements [Walker].
func (o *Outcome) Walk(f *Codec) {
	Uint(f, 1, &o.Verdict, uint64(Early))
	Uint(f, 2, &o.TimeMS, timeMaxMS)
	Bytes(f, 3, &o.Data)
}

// attempt applies an [Attempt].
func (g *group) attempt(body []byte) (Result, error) {
	b := &g.tx
	c, err := readAttempt(body)
	if err != nil {
		return Result{}, err
	}
	key, keyed, _ := KeyOf(c.Command) // a command without its routing key is rejected by the part that applies it
	if keyed && !b.Serves(key) {
		return b.Moved(), nil
	}
	m := memoryOf(b, key, keyed)
	outcome, err := m.judge(&c)
	if err != nil {
		return Result{}, err
	}
	var res Result
	if outcome.Verdict == Applied || sabotage.LateRequest() {
		if res, err = g.apply(c.Command); err == nil {
			err = m.remember(&c, &res)
		}
		if err != nil || res.Refused() {
			return res, err
		}
		outcome = Outcome{Data: res.Data}
	} else if keyed {
		b.EraseCommand() // it may contain content that has been deleted since the first attempt
	}
	outcome.TimeMS = b.TimeMS
	res.Data = Write(nil, outcome)
	return res, nil
}

// judge decides whether the command of an attempt may be applied.
func (m memory) judge(c *Attempt) (Outcome, error) {
	var earlier record
	if c.ID != (Digest{}) {
		row, err := m.read(c.ID)
		if err != nil {
			return Outcome{}, err
		}
		earlier = row.find(c.ID)
	}
	now := m.tx.TimeMS
	switch {
	case earlier.state == requestApplied:
		return Outcome{Verdict: Duplicate, Data: earlier.data}, nil
	case earlier.state == requestAppliedLarge:
		return Outcome{Verdict: ResultLost}, nil
	case c.ArrivedMS > now+ConcurrentMS:
		return Outcome{Verdict: Early}, nil
	case c.ArrivedMS < now-AttemptLifeMS:
		return Outcome{Verdict: Expired}, nil
	}
	// A change in the future was timestamped by a clock that has since been set back. It must not block its subject until that time.
	since := func(changedMS, ms int64) bool { return ms <= changedMS && changedMS <= now+ConcurrentMS }
	for _, subject := range c.Subjects {
		row, err := m.read(subject)
		if err != nil {
			return Outcome{}, err
		}
		last := row.find(subject)
		if last.state != subjectChanged {
			last.timeMS = row.evictedMS
		}
		// Requests that wait in one queue are applied late, but in order.
		inOrder := last.state == subjectChanged && last.origin == c.Origin && last.number <= c.Number
		switch {
		case earlier.state == requestRejected && since(last.timeMS, earlier.timeMS):
			return Outcome{Verdict: Superseded}, nil
		case !inOrder && since(last.timeMS, c.ArrivedMS+ConcurrentMS+1):
			return Outcome{Verdict: Overtaken}, nil
		}
	}
	return Outcome{}, nil
}

// remember records what the command of an attempt has done. A rejection is not final: one request may propose the same command again
// after it has removed the cause.
func (m memory) remember(c *Attempt, res *Result) (err error) {
	request := record{digest: c.ID, state: requestApplied}
	switch {
	case res.Code == chat.Moved, res.Code == chat.Busy, res.Code == chat.RateLimited, res.Ack.Dup:
		return nil
	case res.Refused():
		request.state = requestRejected
	case len(res.Data) > resultKeptBytesMax:
		request.state = requestAppliedLarge
	default:
		request.data = res.Data
	}
	if c.ID != (Digest{}) {
		err = m.add(request)
	}
	for i := 0; i < len(c.Subjects) && !res.Refused(); i++ {
		err = cmp.Or(err, m.add(record{digest: c.Subjects[i], state: subjectChanged, origin: c.Origin, number: c.Number}))
	}
	return err
}
