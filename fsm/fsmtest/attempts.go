package fsmtest

import (
	"slices"

	"github.com/chatnode/chatnode/fsm"
)

// Attempts is the reference model of [fsm.Attempt]. It keeps the whole history in a list, and assumes that time never goes back and
// that nothing is forgotten.
type Attempts struct {
	past []pastAttempt
}

type pastAttempt struct {
	fsm.Attempt
	atMS     int64
	rejected bool
}

// Apply returns the verdict for an attempt. The parameter `rejected` says whether its command is rejected if it is applied.
func (m *Attempts) Apply(nowMS int64, c fsm.Attempt, rejected bool) fsm.Verdict {
	earlier := m.last(func(p *pastAttempt) bool { return c.ID != fsm.Digest{} && p.ID == c.ID })
	switch {
	case earlier != nil && !earlier.rejected:
		return fsm.Duplicate
	case c.ArrivedMS-nowMS > fsm.ConcurrentMS:
		return fsm.Early
	case nowMS-c.ArrivedMS > fsm.AttemptLifeMS:
		return fsm.Expired
	}
	for _, subject := range c.Subjects {
		change := m.last(func(p *pastAttempt) bool { return !p.rejected && slices.Contains(p.Subjects, subject) })
		switch {
		case change == nil:
		case earlier != nil && change.atMS >= earlier.atMS:
			return fsm.Superseded
		case change.atMS-c.ArrivedMS > fsm.ConcurrentMS && (change.Origin != c.Origin || change.Number > c.Number):
			return fsm.Overtaken
		}
	}
	m.past = append(m.past, pastAttempt{c, nowMS, rejected})
	return fsm.Applied
}

func (m *Attempts) last(matches func(*pastAttempt) bool) *pastAttempt {
	for i := len(m.past) - 1; i >= 0; i-- {
		if matches(&m.past[i]) {
			return &m.past[i]
		}
	}
	return nil
}
