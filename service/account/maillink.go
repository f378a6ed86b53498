package account

import (
	"context"
	"math"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
)

// The prefixes of the tokens in emailed links.
const (
	kindVerify = "cnv_" // verifies an address of an account
	kindReset  = "cnp_" // sets a password
	kindProof  = "cne_" // verifies the address of an invitation when its recipient registers

	kindVisitor = "cnw_" // confirms a visitor's address
)

// The lifetimes of emailed links. The texts of the emails state them.
const (
	verifyLife = 24 * time.Hour
	resetLife  = time.Hour
	claimLife  = 7 * 24 * time.Hour
)

var errLinkExpired = chat.E(opEmail, chat.NotFound, "this link has already been used or has expired; ask for a new one", nil).
	WithReason(chat.ReasonLinkExpired)

// mailToken is the signed content of an emailed link.
type mailToken struct {
	user             chat.UserID
	address          string
	stamp            uint64 // see [user.Address.Stamp]
	issuedMS, endsMS int64
}

// Walk implements [fsm.Walker].
func (t *mailToken) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &t.user)
	fsm.Text(f, 2, &t.address)
	fsm.Uint(f, 3, &t.stamp, math.MaxUint64)
	fsm.Uint(f, 4, &t.issuedMS, math.MaxInt64)
	fsm.Uint(f, 5, &t.endsMS, math.MaxInt64)
}

func (s backend) signToken(kind string, t mailToken, life time.Duration) string {
	t.issuedMS = s.clusterNow().UnixMilli()
	t.endsMS = t.issuedMS + life.Milliseconds()
	return s.deps.Secret().SignValue(kind, s.deps.Cluster, fsm.Write(nil, t))
}

// openToken checks the signature and the lifetime of a token.
func (s backend) openToken(kind, text string) (mailToken, bool) {
	body, ok := s.deps.Secret().VerifyValue(kind, s.deps.Cluster, pasted(text))
	t, err := fsm.Read[mailToken](body)
	nowMS := s.clusterNow().UnixMilli()
	return t, ok && err == nil && nowMS <= t.endsMS && !fsm.Future(t.issuedMS, nowMS)
}

// currentToken is like [backend.openToken], but also checks that the account has not changed since.
func (s backend) currentToken(ctx context.Context, kind, text string) (mailToken, error) {
	t, ok := s.openToken(kind, text)
	if !ok {
		return mailToken{}, errLinkExpired
	}
	m, err := s.mailbox(ctx, t.user)
	if err == nil && (m.Find(t.address).Stamp(m.Account.Password) != t.stamp || kind == kindReset && !s.resets(&m, t.address)) {
		err = errLinkExpired
	}
	return t, err
}

func (s backend) resets(m *user.Mailbox, address string) bool {
	return !s.deps.NoPasswords && m.Resets(address)
}

// DescribeLink returns the user and the address of an emailed verification or password link that is still valid. It changes nothing.
func (s *Mail) DescribeLink(ctx context.Context, token string) (chat.UserID, string, error) {
	kind := kindVerify
	if strings.HasPrefix(pasted(token), kindReset) {
		kind = kindReset
	}
	t, err := s.currentToken(ctx, kind, token)
	return t.user, t.address, err
}
