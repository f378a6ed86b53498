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
)

// Bounds of passwords, in characters and in bytes.
const (
	PasswordCharsMin = 8
	PasswordBytesMax = 1 << 10
)

// passwordsWaiting is how many may wait for a core: about two seconds.
const passwordsWaiting = 64

// Passwords hashes and compares passwords. Each takes 19 MiB and a core for some 30 ms, so no
// more run at once than there are cores; and an unknown user takes as long as a known one.
type Passwords struct {
	running, waiting chan struct{}
	params           argon2id.Params
}

// nobody is in the form of a hash, for the work of comparing: no password gives only zeros.
var nobody = "$argon2id$v=19$m=19456,t=2,p=1$" + strings.Repeat("A", 22) + "$" + strings.Repeat("A", 43)

// NewPasswords begins to take passwords.
func NewPasswords() *Passwords {
	cores := runtime.GOMAXPROCS(0)
	return &Passwords{
		running: make(chan struct{}, cores), waiting: make(chan struct{}, cores+passwordsWaiting),
		params: argon2id.Params{Memory: 19 << 10, Iterations: 2, Parallelism: 1, SaltLength: 16, KeyLength: 32},
	}
}

// turn waits for a core.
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

// Hash gives what is kept of a new password.
func (p *Passwords) Hash(ctx context.Context, password string) (string, error) {
	switch {
	case !utf8.ValidString(password) || strings.ContainsRune(password, 0):
		return "", chat.E("password", chat.Invalid, "the password contains invalid characters", nil)
	case utf8.RuneCountInString(password) < PasswordCharsMin:
		return "", chat.E("password", chat.Invalid, "the password is too short; use at least 8 characters", nil)
	case len(password) > PasswordBytesMax:
		return "", chat.E("password", chat.TooLarge, "the password is too long; use at most 1024 bytes", nil)
	}
	done, err := p.turn(ctx)
	if err != nil {
		return "", err
	}
	defer done()
	return argon2id.CreateHash(typed(password), &p.params)
}

// Matches reports whether a password is the one that a hash was made from. A hash that is ""
// matches none, and takes as long.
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

// typed makes one form of what keyboards and systems give for the same characters.
func typed(password string) string { return norm.NFC.String(password) }
