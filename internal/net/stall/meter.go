package stall

import "time"

// Meter removes the pauses of this process from the age of a wait that its owner polls. It is not safe for concurrent use.
type Meter struct {
	Every time.Duration // the polling interval

	polled time.Time
	paused time.Duration // the part of the current wait during which the process did not run
}

// Observe takes the age of the current wait, or 0 if there is none, and returns the part of it during which the process was running. Call
// it at every poll, after measuring the age.
func (m *Meter) Observe(age time.Duration) time.Duration {
	now := time.Now()
	m.paused = min(m.paused, age) // before adding a new pause, which may have begun after age was measured
	if gap := now.Sub(m.polled); !m.polled.IsZero() && gap > 2*m.Every {
		m.paused += gap - m.Every
	}
	m.polled = now
	return max(age-m.paused, 0)
}
