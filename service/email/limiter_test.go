package email_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/email"
	"github.com/chatnode/chatnode/service/email/emailtest"
)

// cluster is three processes that share a limiter and an SMTP server, in virtual time.
type cluster struct {
	*testing.T
	smtp    *emailtest.Server
	mailers []*email.Mailer
	rows    *fsmtest.Store
	leader  atomic.Pointer[email.Limiter] // nil stands for a leader of release 0.5.0
}

func newCluster(t *testing.T, cfg email.Config, server emailtest.Options) *cluster {
	t.Helper()
	c := &cluster{T: t, smtp: emailtest.InMemory(t, server), rows: fsmtest.NewStore()}
	c.leader.Store(new(email.Limiter))
	for range 3 {
		m, err := email.New(complete(cfg), email.Deps{Cluster: func(_ context.Context, req []byte) ([]byte, error) {
			if l := c.leader.Load(); l != nil && email.IsRead(req) {
				return l.Answer(nil, c.rows.Clone(), 1, req) // a store is for one goroutine
			}
			return nil, errors.New("the leader runs an older version")
		}})
		if err != nil {
			t.Fatal(err)
		}
		m.Redirect(c.smtp.Dial, nil)
		c.mailers = append(c.mailers, m)
	}
	return c
}

// burst sends emails from all processes at once, and expects some to fail.
func (c *cluster) burst(n int, p email.Priority, failures int64) {
	c.Helper()
	var senders sync.WaitGroup
	var failed atomic.Int64
	for i := range n {
		senders.Go(func() {
			if err := c.mailers[i%3].Send(c.Context(), email.Message{To: fmt.Sprintf("p%d@example.org", p), Priority: p, Patience: time.Hour}); err != nil {
				failed.Add(1)
				c.Log(err)
			}
		})
	}
	senders.Wait()
	if failed.Load() != failures {
		c.Errorf("%d of %d emails of priority %d failed, want %d", failed.Load(), n, p, failures)
	}
}

func TestClusterSharesConnectionsOfSlowServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, email.Config{Insecure: true}, emailtest.Options{Limits: emailtest.Microsoft365, Delay: 59 * time.Second})
		began := time.Now()
		c.burst(12, email.Normal, 0)
		if took := time.Since(began); c.smtp.Excess() > 0 || took > 4*time.Minute {
			t.Errorf("%d emails exceeded a limit, and all took %v", c.smtp.Excess(), took)
		}
	})
}

func TestClusterBacksOff(t *testing.T) {
	limits := emailtest.AmazonSES
	limits.PerWindow = 5
	for name, excessMax := range map[string]int{"shared limiter": 12, "older leader": 30} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, email.Config{Insecure: true}, emailtest.Options{Limits: limits, Delay: 50 * time.Millisecond})
				if name == "older leader" {
					c.leader.Store(nil)
				}
				began := time.Now()
				c.burst(45, email.Normal, 0)
				if took := time.Since(began); c.smtp.Excess() > excessMax || took > 30*time.Second {
					t.Errorf("%d emails exceeded the limit, and all took %v", c.smtp.Excess(), took)
				}
			})
		})
	}
}

func TestResetGoesFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, email.Config{Insecure: true}, emailtest.Options{})
		c.smtp.Refuse(".", emailtest.AmazonSES.TooFast)
		var senders sync.WaitGroup
		for _, p := range []email.Priority{email.Announcement, email.Normal, email.Reset} {
			senders.Go(func() { c.burst(3, p, 0) })
			time.Sleep(7 * time.Second)
		}
		c.smtp.Refuse(".", "")
		senders.Wait()
		var order string
		for _, m := range c.smtp.Mail() {
			order += m.To[1:2]
		}
		if order != "111333444" {
			t.Errorf("the priorities arrived in the order %s", order)
		}
	})
}

func TestLastingThrottleIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, email.Config{Insecure: true}, emailtest.Options{})
		c.smtp.Refuse(".", emailtest.AmazonSES.TooFast)
		m := c.mailers[0]
		if err := m.Send(t.Context(), email.Message{To: hello.To, Priority: email.Normal}); email.FailureOf(err) != email.Throttled || !m.Status().Failing {
			t.Errorf("got %v and the status %+v", err, m.Status())
		}
		c.smtp.Refuse(".", "")
		expectOutage(t, m.Send(t.Context(), hello), "")
		if m.Status().Failing {
			t.Error("a test email does not clear the status")
		}
	})
}

func TestResetsKeepAShareOfTheQuota(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		limits := emailtest.GoogleWorkspace
		limits.PerDay = 20
		c := newCluster(t, email.Config{Insecure: true, PerDay: 20}, emailtest.Options{Limits: limits})
		c.burst(20, email.Normal, 4)

		log := fsmtest.Log{Machine: fsm.New(1, user.New()), Store: c.rows}
		log.Must(t, 1, fsm.RaiseLevel{To: fsm.LevelMax})
		log.Must(t, 1, user.SaveEmailUsage{Hours: c.leader.Load().Unsaved(nil)})
		c.leader.Store(new(email.Limiter))
		time.Sleep(23 * time.Hour)
		c.burst(1, email.Announcement, 1)
		if s := c.mailers[0].Status(); !s.Failing || !strings.Contains(s.Error, "email.per_day") {
			t.Errorf("the status is %+v", s)
		}
		c.burst(3, email.Account, 1)
		c.burst(3, email.Reset, 1)
		time.Sleep(2 * time.Hour)
		c.burst(13, email.Normal, 1)
		if c.smtp.Excess() > 0 {
			t.Errorf("%d emails exceeded the quota", c.smtp.Excess())
		}
	})
}
