package account

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"log/slog"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/net/rtt"
	"github.com/chatnode/chatnode/service/account/usersearch"
	"github.com/chatnode/chatnode/service/email"
)

// The values of the auth.registration setting.
const (
	Open   = "open"   // anyone may register
	Invite = "invite" // registration requires an invitation
	Closed = "closed" // only administrators can create accounts
)

// Registrations returns the valid values of the auth.registration setting.
func Registrations() []string { return []string{Open, Invite, Closed} }

// Deps contains the dependencies and settings of a [Service].
type Deps struct {
	// FirstSignIn is called when a user has signed in for the first time, before the user gets the tokens. It may be nil.
	FirstSignIn func(ctx context.Context, u chat.UserID)
	// WithdrawDefaults removes a user from the channels that they are in only by default. It may be nil.
	WithdrawDefaults func(context.Context, *user.Account) error
	// SSOName returns the name on the sign-in button of an identity's provider, or "" if it has none. It may be nil.
	SSOName func(identity chat.UserID) string

	Store        Store
	Secret       func() *auth.HS256 // returns the current auth secret, which can be rotated
	Cluster      string
	Registration string
	Inviters     string           // [Everyone], [Members] or [Admins]; the default is Members
	Issuers      []string         // the prefixes of the user IDs of identity providers
	Findable     usersearch.Reach // the widest visibility that users can have in user search
	NoPasswords  bool             // users can sign in only with SSO or with a link from an operator
	Mailer       *email.Mailer    // nil if email is disabled
	// First records a user as the first one that an operator has added, and reports false if that was someone else.
	First func(ctx context.Context, u chat.UserID) (bool, error)
	// SignedOut, if not nil, is called after this process has revoked sessions of a user.
	SignedOut func(chat.UserID)
	Now       func() time.Time
	Log       *slog.Logger

	SignInRetention  time.Duration // how long the sign-in history keeps an event; if it is 0, events are only logged
	SharedPushTokens bool          // the setting push.shared_tokens

	BearerIssuers []string           // those of Issuers whose tokens are accepted as bearer tokens
	SSOIssuers    []string           // those of Issuers that have single sign-on, and so can have linked identities
	RoundTrip     *rtt.Estimate      // to the nodes
	CacheProfiles bool               // serve other users' cards and avatar images from memory for a short time
	Clock         *clustertime.Clock // nil means the system clock
}

// Service bundles the parts of this package, so that a node can create and pass them together. It has no behavior of its own.
type Service struct {
	*Access
	*SignIn
	*Directory
	*Provisioning
	*Mail
}

// New creates the parts of a Service and connects them.
func New(deps Deps) *Service {
	b := backend{&deps, newProfileCaches(deps.CacheProfiles), newLinkCache()}
	passwords := auth.NewPasswords() // shared, because it limits the number of concurrent hash computations
	access, directory := newAccess(b), newDirectory(b)
	signIn := newSignIn(b, access, directory, passwords)
	mail := &Mail{b, signIn, directory, newMailQueue()}
	signIn.mail = mail
	return &Service{access, signIn, directory, newProvisioning(b, access, signIn, directory, mail, passwords), mail}
}

// randomID returns a version 4 UUID. Such a UUID has no timestamp, so it never expires when it is used as an idempotency key.
func randomID() (id chat.ClientID) {
	_, _ = rand.Read(id[:]) // never fails
	id[6], id[8] = id[6]&0x0f|0x40, id[8]&0x3f|0x80
	return id
}

func randomHex(n int) string {
	b := make([]byte, n)
	_, _ = rand.Read(b) // never fails
	return hex.EncodeToString(b)
}
