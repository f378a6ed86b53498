package auth

import (
	"context"
	"fmt"
	"runtime"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/alexedwards/argon2id"
	"golang.org/x/text/unicode/norm"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/tuning/memlimit"
)

// The minimum length of a password in characters, and its maximum length in bytes.
const (
	PasswordCharsMin = 8
	PasswordBytesMax = 1 << 10
)

// passwordsWaiting is the number of requests that may queue for a CPU core. It amounts to about two seconds of work.
const passwordsWaiting = 64

const hashKiB = 19 << 10

// Passwords hashes and verifies passwords with Argon2id. It is safe for concurrent use.
//
// Each operation needs 19 MiB and about 30 ms of CPU time, so at most one runs per CPU core. When too many are queued, the
// methods fail with [chat.Busy].
type Passwords struct {
	running, waiting chan struct{}
	params           argon2id.Params
}

// nobody is a dummy hash that no password matches. Comparing against it makes an unknown user take as long as a known one.
var nobody = "$argon2id$v=19$m=19456,t=2,p=1$" + strings.Repeat("A", 22) + "$" + strings.Repeat("A", 43)

// NewPasswords returns a Passwords whose concurrency is limited to GOMAXPROCS, and to an eighth of the available memory.
func NewPasswords() *Passwords {
	cores := runtime.GOMAXPROCS(0)
	if available := memlimit.Bytes(); available > 0 {
		cores = min(cores, max(1, int(available/8/(hashKiB<<10))))
	}
	return &Passwords{
		running: make(chan struct{}, cores), waiting: make(chan struct{}, cores+passwordsWaiting),
		params: argon2id.Params{Memory: hashKiB, Iterations: 2, Parallelism: 1, SaltLength: 16, KeyLength: 32},
	}
}

// turn waits until a CPU core is free. The caller must call done to release it.
func (p *Passwords) turn(ctx context.Context) (done func(), err error) {
	select {
	case p.waiting <- struct{}{}:
	default:
		e := chat.E("password", chat.Busy, fmt.Sprintf("too many sign-ins are in progress (the limit is %d); try again in a second", cap(p.waiting)), nil)
		e.RetryAfter = time.Second
		return nil, e
	}
	select {
	case p.running <- struct{}{}:
		return func() { <-p.running; <-p.waiting }, nil
	case <-ctx.Done():
		<-p.waiting
		return nil, chat.E("password", chat.Canceled, "the client canceled the request", ctx.Err())
	}
}

// Hash validates a new password and returns the hash to store.
func (p *Passwords) Hash(ctx context.Context, password string) (string, error) {
	switch {
	case strings.ContainsRune(password, utf8.RuneError): // invalid UTF-8, or what a JSON codec has replaced it with
		return "", chat.E("password", chat.Invalid, "the password is not valid UTF-8 (it may be Latin-1 or Windows-1252): send it as UTF-8", nil)
	case strings.ContainsRune(password, 0):
		return "", chat.E("password", chat.Invalid, "the password contains invalid characters", nil)
	case utf8.RuneCountInString(password) < PasswordCharsMin:
		return "", chat.E("password", chat.Invalid, "the password is too short; use at least 8 characters", nil).
			WithReason(chat.ReasonPasswordTooShort).WithArgs(chat.Args{Limit: PasswordCharsMin})
	case len(password) > PasswordBytesMax:
		return "", chat.E("password", chat.TooLarge, "the password is too long; use at most 1024 bytes", nil).WithReason(chat.ReasonPasswordTooLong)
	}
	done, err := p.turn(ctx)
	if err != nil {
		return "", err
	}
	defer done()
	return argon2id.CreateHash(typed(password), &p.params)
}

// Matches reports whether password matches a hash returned by [Passwords.Hash]. An empty hash matches no password but takes
// just as long, so that timing does not reveal whether a user exists.
func (p *Passwords) Matches(ctx context.Context, password, hash string) (bool, error) {
	if len(password) > PasswordBytesMax {
		return false, nil
	}
	done, err := p.turn(ctx)
	if err != nil {
		return false, err
	}
	defer done()
	known := hash != ""
	if !known {
		hash = nobody
	}
	ok, err := argon2id.ComparePasswordAndHash(typed(password), hash)
	return ok && known, err
}

// typed normalizes a password to NFC, because keyboards and operating systems encode the same characters differently.
func typed(password string) string { return norm.NFC.String(password) }
