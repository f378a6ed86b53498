package email

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/chatnode/chatnode/shard"
)

// troubleLife is how long the status shows a failure. A process that rarely sends would otherwise show it long after the outage.
const troubleLife = time.Hour

// trouble is a failure that only the operator can fix.
type trouble struct {
	text  string
	until time.Time
}

func newAttempts() *prometheus.CounterVec {
	attempts := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "chatnode_email_attempts_total",
		Help: "Number of attempts to submit an email to the SMTP server, by result: sent, rejected, deferred, denied or failed.",
	}, []string{"result"})
	for _, r := range []result{sent, rejected, deferred, denied, failed} {
		attempts.WithLabelValues(string(r))
	}
	return attempts
}

// RegisterMetrics registers the mailer's metrics. Those of a nil mailer stay at zero.
func (m *Mailer) RegisterMetrics(r prometheus.Registerer) {
	if m == nil {
		r.MustRegister(newAttempts())
		return
	}
	r.MustRegister(m.attempts)
}

func (m *Mailer) record(err error) {
	r := resultOf(err)
	m.attempts.WithLabelValues(string(r)).Inc()
	if r == denied || r == failed {
		m.trouble.Store(&trouble{err.Error(), time.Now().Add(troubleLife)})
	} else {
		m.trouble.Store(nil)
	}
}

// Status reports whether this process can send email. The mailer may be nil.
func (m *Mailer) Status() shard.EmailStatus {
	if m == nil {
		return shard.EmailStatus{}
	}
	s := shard.EmailStatus{Enabled: true}
	if err := m.paused(); err != nil {
		s.Error = err.Error()
	} else if t := m.trouble.Load(); t != nil && time.Now().Before(t.until) {
		s.Error = t.text
	}
	return s
}
