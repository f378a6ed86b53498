// Package reseal keeps stored data up to date with the auth secret (ADR 0141).
//
// It seals the secrets of authenticator apps and webhooks with the signing secret, whether they were stored in plaintext or sealed with
// another secret that the node knows. It also lets the signing secret adopt what other accepted secrets have set up to receive data. It
// never changes or deletes what it cannot read, and reports it instead.
package reseal

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/fsm/webhook"
	"github.com/chatnode/chatnode/service/account/factor"
	"github.com/chatnode/chatnode/service/push"
	"github.com/chatnode/chatnode/service/webhooks"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/leaderjob"
)

const (
	pollEvery       = 2 * time.Second
	commandsPerStep = 100

	// The pause between two scans of a Raft group doubles from pauseFirst. Scans are repeated because other processes may switch to a new
	// secret later than this one, and because slots move.
	pauseFirst    = 5 * time.Second
	pauseMax      = 10 * time.Minute
	pauseSettled  = time.Hour   // after a scan that had nothing to do, unless a rotation is in progress
	pauseReported = time.Minute // the maximum while the status names something, which the operator may be correcting
)

var errDisputed = errors.New("another node does not accept this node's auth secret, so stored secrets are not sealed with it yet")

// Job scans the Raft groups that a node leads.
type Job struct {
	Host   leaderjob.Host
	Secret func() *auth.HS256

	// Agreed reports whether the other nodes accept the signing secret. Otherwise one misconfigured node could make the secrets unreadable
	// for all others.
	Agreed func(ctx context.Context) bool

	// Rotating reports whether the node accepts another secret besides its signing secret.
	Rotating func() bool

	scans map[shard.GroupID]*scan // used only by Run

	mu      sync.Mutex // guards results
	results map[shard.GroupID]result
}

// result is what the last complete scan of a Raft group has found.
type result struct {
	secret *auth.HS256
	found  shard.SecretsStatus
}

// scan is one pass over a Raft group: first its accounts, and then its cluster webhooks.
type scan struct {
	result
	start     time.Time
	pause     time.Duration // before this scan
	afterUser chat.UserID
	exhausted bool
	pending   []fsm.Command // read, but not proposed yet
	failed    bool
	proposed  bool
	log       func(what string) // reports an unreadable secret
}

// Run scans until ctx is canceled.
func (j *Job) Run(ctx context.Context) {
	j.scans = make(map[shard.GroupID]*scan)
	j.Host.Run(ctx, leaderjob.Job{Name: "stored secrets", Interval: pollEvery, MinLevel: fsm.Level10, Step: j.step})
}

// Status summarizes the last scans of the Raft groups that the node leads. The job may be nil.
func (j *Job) Status() (s shard.SecretsStatus) {
	if j == nil || j.Host.Level() < fsm.Level10 {
		return s
	}
	led, secret := j.Host.Led(), j.Secret()
	j.mu.Lock()
	defer j.mu.Unlock()
	for _, g := range led {
		if r := j.results[g]; r.secret == secret {
			s.Merge(r.found)
		} else if g != shard.Meta {
			s.Pending = true
		}
	}
	return s
}

func (j *Job) step(ctx context.Context, g shard.GroupID) (more bool, err error) {
	s := j.scans[g]
	if secret := j.Secret(); s == nil || s.secret != secret {
		s = &scan{result: result{secret: secret}, log: func(what string) {
			j.Host.Logger.Warn("a stored secret cannot be used, because it was sealed with another auth secret; see chatnode status", "of", what)
		}}
		j.scans[g] = s
	}
	if time.Now().Before(s.start) {
		return false, nil
	}
	if len(s.pending) == 0 {
		err = j.Host.Read(g, func(r fsm.Reader) error { return s.read(r, uint32(g), j.Host.Clock.Now()) })
	}
	err = cmp.Or(err, j.propose(ctx, g, s))
	s.failed = s.failed || err != nil
	if !s.exhausted || len(s.pending) > 0 {
		return true, err
	}
	j.finish(g, s)
	return false, err
}

func (j *Job) propose(ctx context.Context, g shard.GroupID, s *scan) (failed error) {
	if len(s.pending) > 0 && !j.Agreed(ctx) {
		s.pending, s.exhausted, s.pause = nil, true, 0 // try again soon, because the others are usually about to switch too
		return errDisputed
	}
	n := min(len(s.pending), commandsPerStep)
	for _, c := range s.pending[:n] {
		failed = cmp.Or(failed, j.Host.ApplyUnlessMoved(ctx, g, c))
	}
	s.pending, s.proposed = s.pending[n:], s.proposed || n > 0
	return failed
}

// finish publishes the result of a scan, and schedules the next one.
func (j *Job) finish(g shard.GroupID, s *scan) {
	s.found.Pending = s.failed
	j.mu.Lock()
	if j.results == nil {
		j.results = make(map[shard.GroupID]result)
	}
	j.results[g] = s.result
	j.mu.Unlock()

	pause := min(max(2*s.pause, pauseFirst), pauseMax)
	switch {
	case s.failed || s.found.Unreadable.Count+s.found.Paused.Count > 0:
		pause = min(pause, pauseReported)
	case !s.proposed && !j.Rotating():
		pause = pauseSettled
	}
	j.scans[g] = &scan{result: result{secret: s.secret}, start: time.Now().Add(pause), pause: pause, log: func(string) {}}
}

// read examines the next page. A row that cannot be read does not keep it from the others.
func (s *scan) read(r fsm.Reader, group uint32, now time.Time) error {
	accounts, failed := user.ReadAccounts(r, group, s.afterUser)
	for i := range accounts {
		a := &accounts[i]
		failed = cmp.Or(failed, s.readFactors(r, group, a), s.readTargets(r, group, a, now), s.readVisitor(r, group, a.User))
		s.afterUser = a.User
	}
	if s.exhausted = len(accounts) < user.ListMax; s.exhausted {
		failed = cmp.Or(failed, s.readClusterWebhooks(r, group))
	}
	return failed
}

func (s *scan) unreadable(what string) {
	s.log(what)
	s.found.Unreadable.Add(what)
}

func (s *scan) readFactors(r fsm.Reader, group uint32, a *user.Account) error {
	if !a.TwoFactor {
		return nil
	}
	list, err := user.ReadFactorList(r, group, a.User)
	for _, app := range slices.DeleteFunc(list, func(f user.Factor) bool { return f.IsPasskey() }) {
		switch key, ok := s.secret.ResealStored(factor.SealingPurpose(app.ID), string(app.Key)); {
		case !ok:
			s.unreadable("the authenticator app of " + string(a.User))
		case key != string(app.Key):
			s.pending = append(s.pending, user.ResealFactor{User: a.User, ID: app.ID, Key: []byte(key)})
		}
	}
	return err
}

func (s *scan) readTargets(r fsm.Reader, group uint32, a *user.Account, now time.Time) error {
	rows, failed := user.ReadTargets(r, group, a.User)
	if len(rows) == 0 {
		return failed
	}
	owner, err := user.ReadAccount(r, group, a.User)
	if err != nil {
		return err
	}
	for _, row := range rows {
		sub, err := push.Open(a.User, row, s.secret, now)
		if err != nil {
			failed = err
			continue
		}
		if c, needed := sub.Resealing(a, s.secret, now); needed {
			s.pending = append(s.pending, c)
		}
		what := fmt.Sprintf("the webhook %s of %s", row.Device, a.User)
		switch {
		case sub.Kind != push.Hook || push.Revoked(row, &owner): // devices register again by themselves
		case sub.State == push.Unreadable:
			s.unreadable(what)
		case sub.State == push.Paused:
			s.found.Paused.Add(what)
		}
	}
	return failed
}

func (s *scan) readVisitor(r fsm.Reader, group uint32, u chat.UserID) error {
	a, found, err := user.ReadVisitorAddress(r, group, u)
	if signer := cmp.Or(s.secret.Adopt(a.Signer), s.secret.Fingerprint()); found && signer != a.Signer {
		s.pending = append(s.pending, user.AdoptVisitorAddress{User: u, Was: a.Signer, Signer: signer})
	}
	return err
}

func (s *scan) readClusterWebhooks(r fsm.Reader, group uint32) error {
	all, err := webhook.All(r, group)
	if err != nil {
		return err
	}
	for i := range all {
		c, needed, readable := webhooks.Resealing(&all[i], s.secret)
		if needed {
			s.pending = append(s.pending, c)
		}
		if !readable {
			s.unreadable("the cluster webhook " + all[i].Name)
		}
	}
	return nil
}
