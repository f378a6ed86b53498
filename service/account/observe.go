package account

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/wire"
)

// A session cannot be created or refreshed while its user's Raft group has no quorum. An administrator then gets a restricted token
// instead, called a pass, which is checked against any reachable replica. That replica may be out of date, so a pass only allows viewing
// the cluster's health (ADR 0031).
const (
	passPrefix = "cno_"
	passTTL    = time.Hour
	quorumWait = 3 * time.Second // longer than an election
)

type pass struct {
	User    chat.UserID
	Ends    time.Time
	Hash    string             // a MAC of the password hash, so that changing the password invalidates the pass
	Session *auth.SessionToken // the session for which the pass was issued, if any
}

// Trust returns an error if the reachable replicas of a user's account may be too far out of date.
type Trust func(context.Context, chat.UserID) error

// IsPass reports whether a bearer token has the format of a pass, the restricted token that administrators get while there is no quorum.
func IsPass(token string) bool { return strings.HasPrefix(token, passPrefix) }

// PassByPassword checks an administrator's password and returns a pass, a restricted token for viewing the cluster's health while there is
// no quorum. It returns "" if a quorum is available and [SignIn.Login] should be used. Wrong passwords are throttled as in Login.
func (s *SignIn) PassByPassword(ctx context.Context, name, password, address string, trust Trust) (string, error) {
	if lost, err := s.quorumLost(ctx, name); !lost {
		return "", err
	}
	u, err := s.named(ctx, name, wire.Stale)
	if err == nil {
		err = trust(ctx, u)
	}
	if err != nil {
		return "", err
	}
	a, err := s.attempt(ctx, u, password, address, wire.Stale)
	if err == nil {
		err = s.checkPasswordSuffices(ctx, a)
	}
	if err != nil {
		return "", err
	}
	return s.issue(ctx, pass{User: u, Hash: s.hashMAC(a)})
}

// PassBySession exchanges an administrator's refresh token for a pass, a restricted token for viewing the cluster's health while there is
// no quorum. It returns "" if a quorum is available and [SignIn.Refresh] should be used.
func (s *SignIn) PassBySession(ctx context.Context, refresh string, trust Trust) (string, error) {
	t, ok := s.deps.Secret().VerifySession(s.deps.Cluster, refresh)
	if !ok || t.Generation == 0 {
		return "", passEnded()
	}
	if lost, err := s.quorumLost(ctx, string(t.User)); !lost {
		return "", err
	}
	if err := trust(ctx, t.User); err != nil {
		return "", err
	}
	return s.issue(ctx, pass{User: t.User, Session: &t})
}

// CheckPass validates a pass, the restricted token that administrators get while there is no quorum. It returns an error if the pass is
// forged or has expired, or if its account no longer qualifies for a pass.
func (s *SignIn) CheckPass(ctx context.Context, token string) error {
	var p pass
	body, ok := s.deps.Secret().VerifyValue(passPrefix, s.deps.Cluster, token)
	if !ok || json.Unmarshal(body, &p) != nil || s.clusterNow().After(p.Ends) {
		return passEnded()
	}
	k, err := ask(ctx, s.backend, user.AccountQuery{User: p.User, Level: wire.Stale})
	if err != nil {
		return err
	}
	current := p.Hash == s.hashMAC(&k.Account) && !k.TwoFactor
	if t := p.Session; t != nil {
		current = slices.ContainsFunc(k.Sessions, func(open user.Session) bool {
			idle := s.clusterNow().UnixMilli()-open.RenewedMS > user.IdleMS
			return open.Device == t.Device && open.Epoch == t.Epoch && open.Generation <= t.Generation && !idle
		})
	}
	if !current || k.Flags&(user.Disabled|user.Deleted) != 0 {
		return passEnded()
	}
	if k.Flags&(user.Admin|user.Roles) == 0 {
		return chat.E("observe", chat.Forbidden, "this user is not an administrator", nil).WithReason(chat.ReasonNotServerAdmin)
	}
	return nil
}

func (s *SignIn) issue(ctx context.Context, p pass) (string, error) {
	p.Ends = s.clusterNow().Add(passTTL)
	body, err := json.Marshal(p)
	if err != nil {
		return "", err
	}
	token := s.deps.Secret().SignValue(passPrefix, s.deps.Cluster, body)
	if err := s.CheckPass(ctx, token); err != nil {
		return "", err
	}
	s.deps.Log.InfoContext(ctx, "granted an administrator read-only access to the cluster status while there is no quorum",
		"user", p.User, "remote", clientOf(ctx).Address)
	return token, nil
}

// quorumLost reports whether a sign-in with this name is impossible because its linearizable reads are failing.
func (s *SignIn) quorumLost(ctx context.Context, name string) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, quorumWait)
	defer cancel()
	u, err := s.named(ctx, name, wire.Linearizable)
	if err == nil {
		_, err = s.candidate(ctx, u, wire.Linearizable)
	}
	code := chat.CodeOf(err)
	return code == chat.Timeout || code == chat.Unavailable, err
}

func (s *SignIn) hashMAC(a *user.Account) string {
	return s.deps.Secret().Derive(passPrefix, []byte(a.Password))
}

func passEnded() error {
	return chat.E("observe", chat.Unauthenticated, "this session is no longer valid; sign in again", nil)
}
