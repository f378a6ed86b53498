package account

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// mailLimit identifies a cluster-wide rate limit for email. [LoginThrottle] counts it like failed sign-ins, so nodes exchange these values.
type mailLimit byte

const (
	resetsPerClient mailLimit = iota
	resetsPerAddress
	mailsPerClient // the remaining limits count verification emails and invitations
	mailsPerSender
	mailsPerPair // of a sender and an address
	mailsPerAddress
	visitorMailsPerClient // these count the emails that confirm a visitor's address
	visitorMailsPerSender
	visitorMailsPerAddress
)

// mailLimits defines each limit. The limit of a pair is below that of an address, so that one user cannot use up the latter.
var mailLimits = [...]struct {
	events int
	in     time.Duration
	text   string
}{
	resetsPerClient:  {20, time.Hour, "20 password resets per hour from one IP address"},
	resetsPerAddress: {3, resetLife / 2, "3 password resets in 30 minutes"}, // so a request is dropped only while a recent link is valid
	mailsPerClient:   {200, 24 * time.Hour, "200 per day from one IP address"},
	mailsPerSender:   {50, 24 * time.Hour, "50 per day from one user"},
	mailsPerPair:     {3, time.Hour, "3 per hour from one user to one address"},
	mailsPerAddress:  {10, time.Hour, "10 per hour to one address"},

	visitorMailsPerClient:  {20, 24 * time.Hour, "20 per day from one IP address"},
	visitorMailsPerSender:  {5, 24 * time.Hour, "5 per day from one visitor"},
	visitorMailsPerAddress: {3, 24 * time.Hour, "3 per day to one address"},
}

// mailCount is a request that counts one email. The response is how long the sender must wait.
type mailCount struct {
	limit mailLimit
	key   string
}

// Request implements [router.Query].
func (c mailCount) Request() ([]byte, error) {
	h := fsm.ReadHeader{Kind: fsm.QueryFailedSignIns, Level: wire.Leader, Options: [2]byte{byte(stepMail), byte(c.limit)}, Key: digest(c.key)}
	return h.Append(nil)
}

// Decode implements [router.Query].
func (mailCount) Decode(b []byte) (time.Duration, error) { return guess{}.Decode(b) }

func (g *LoginThrottle) countMail(dst []byte, limit mailLimit, key string) ([]byte, error) {
	if int(limit) >= len(g.mails) {
		return dst, fsm.ErrRead()
	}
	g.initMails.Do(func() {
		for i, l := range mailLimits {
			g.mails[i] = ratelimit.New(l.events, l.in, l.events)
		}
	})
	return fsm.Write(dst, delay{g.mails[limit].Take(key)}), nil
}

// take counts an email toward each limit in turn, and fails at the first one that is exceeded or cannot be checked.
func (s *Mail) take(ctx context.Context, counts ...mailCount) error {
	for _, c := range counts {
		wait, err := router.Ask(ctx, s.deps.Store, c)
		if err != nil {
			return err
		}
		if wait > 0 {
			return &chat.Error{Op: opEmail, Code: chat.RateLimited, Msg: "too many emails: the limit is " + mailLimits[c.limit].text, RetryAfter: wait}
		}
	}
	return nil
}

// takeFrom counts an email that a user sends to an address of their choice. Each kind of link has its own count per address.
func (s *Mail) takeFrom(ctx context.Context, u chat.UserID, kind string, r MailRequest) error {
	return s.take(ctx, mailCount{mailsPerPair, kind + r.To + " " + string(u)}, mailCount{mailsPerSender, string(u)},
		mailCount{mailsPerClient, r.Client}, mailCount{mailsPerAddress, kind + r.To})
}
