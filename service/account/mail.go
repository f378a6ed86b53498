package account

import (
	"context"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/service/email"
)

const (
	opEmail = "email"

	mailWait       = 8 * time.Second // the timeout for sending while a client waits
	mailsQueuedMax = 1024            // the limit for both waiting and running background jobs
	mailRetryFirst = 2 * time.Second // doubles after each failure
	mailRetryMax   = 20 * time.Minute
)

// Mail verifies email addresses, and sends password links and invitations. It is safe for concurrent use.
type Mail struct {
	backend
	signIn    *SignIn
	directory *Directory
	queue     chan mailJob
}

// mailJob is one attempt to send a message in the background.
type mailJob func(context.Context) error

// MailRequest describes a request that causes an email.
type MailRequest struct {
	To     string
	Locale string // used unless the recipient has an account with a language
	Client string // the IP address of the request
}

// CheckEmail returns an error unless this process can send email about accounts.
func (s *Mail) CheckEmail() error {
	if s.deps.Mailer == nil {
		return chat.E(opEmail, chat.Invalid, "this server sends no email; an operator can enable it with email.smtp_url", nil)
	}
	return s.deps.Store.Level().Require(fsm.Level5, opEmail, "email")
}

// checkRecipient checks that an address can be mailed, and returns it as a handle.
func (s *Mail) checkRecipient(address string) (string, error) {
	if err := s.CheckEmail(); err != nil {
		return "", err
	}
	if _, err := email.ParseAddress(address); err != nil {
		return "", errInvalidAddress(err)
	}
	return handleOf(address)
}

func (s backend) mailbox(ctx context.Context, u chat.UserID) (user.Mailbox, error) {
	if err := s.deps.Store.Level().Require(fsm.Level5, opEmail, "email"); err != nil {
		return user.Mailbox{}, err
	}
	return ask(ctx, s, user.MailboxQuery{User: u})
}

// send sends a message while the client waits. The SMTP server's reply is for operators, so only the log has it.
func (s *Mail) send(ctx context.Context, msg email.Message) error {
	ctx, cancel := context.WithTimeout(ctx, mailWait)
	defer cancel()
	err := s.deps.Mailer.Send(ctx, msg)
	if err == nil {
		return nil
	}
	if email.FailureOf(err) == email.Rejected {
		return chat.E(opEmail, chat.Invalid, "the mail server rejected this address; check its spelling", nil).WithReason(chat.ReasonEmailInvalid)
	}
	s.deps.Log.Warn("failed to send an account email", "err", err)
	return chat.E(opEmail, chat.Unavailable, "the email could not be sent; try again later, or tell an administrator", nil).WithReason(chat.ReasonEmailFailed)
}

// later queues a job for [Mail.SendQueued]. The queue is in memory, because unauthenticated callers must not write to a Raft log (ADR 0060).
func (s *Mail) later(job mailJob) {
	select {
	case s.queue <- job:
	default:
		s.deps.Log.Warn("dropped an account email because too many are waiting")
	}
}

// SendQueued runs the queued jobs until ctx is canceled. They run concurrently, so that a failing address delays no other.
func (s *Mail) SendQueued(ctx context.Context) {
	var jobs errgroup.Group
	jobs.SetLimit(mailsQueuedMax)
	for {
		select {
		case <-ctx.Done():
			_ = jobs.Wait() // the jobs log their errors
			return
		case job := <-s.queue:
			jobs.Go(func() error { s.retry(ctx, job); return nil })
		}
	}
}

func (s *Mail) retry(ctx context.Context, job mailJob) {
	for pause := mailRetryFirst; ; pause *= 2 {
		err := job(ctx)
		if err == nil || ctx.Err() != nil {
			return
		}
		again := email.FailureOf(err) != email.Rejected && pause <= mailRetryMax
		if !again || pause == mailRetryFirst {
			s.deps.Log.Warn("failed to send an account email", "will_retry", again, "err", err)
		}
		if !again || !mono.Sleep(ctx, pause) {
			return
		}
	}
}
