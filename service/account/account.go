package account

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"log/slog"
	"slices"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/lru"
	"github.com/chatnode/chatnode/service/account/usersearch"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// The values of the auth.registration setting.
const (
	Open   = "open"   // anyone may register
	Invite = "invite" // registration requires an invitation
	Closed = "closed" // only administrators can create accounts
)

// Registrations returns the valid values of the auth.registration setting.
func Registrations() []string { return []string{Open, Invite, Closed} }

// accessTTL is the lifetime of an access token. The token's session is still checked every time the token is used.
const accessTTL = 10 * time.Minute

// proposeWait is the timeout for changing an account, including the time spent waiting for a new Raft leader.
const proposeWait = 10 * time.Second

// Store gives access to the replicated state. A node's router implements it.
type Store interface {
	router.Reader
	Propose(key string, cmd []byte, deadline time.Time, done func(fsm.Result, error))
	ReadEach(ctx context.Context, reads []router.GroupRead, wait time.Duration) error
	GroupOf(key string) (shard.GroupID, error)
	Map() *shard.Map
	Level() fsm.Level
}

// Deps contains the dependencies and settings of a [Service].
type Deps struct {
	Store        Store
	Secret       func() *auth.HS256 // returns the current auth secret, which can be rotated
	Cluster      string
	Registration string
	Inviters     string           // [Members] or [Admins]; the default is Members
	Findable     usersearch.Reach // the widest visibility that users can have in user search
	NoPasswords  bool             // users can sign in only with SSO or with a link from an operator
	// First makes a user the first administrator of the cluster, and reports false if there already is one.
	First func(ctx context.Context, u chat.UserID) (bool, error)
	// SignedOut, if not nil, is called after this process has revoked sessions of a user.
	SignedOut func(chat.UserID)
	Now       func() time.Time
	Log       *slog.Logger
}

// Service manages user accounts. It is safe for concurrent use.
type Service struct {
	deps        Deps
	passwords   *auth.Passwords
	failures    auth.Failures
	recent      recent
	names       nameCache
	circles     *lru.Cache[reads.CircleQuery, circle]
	invitations invitationLimits
	unseen      chan chat.UserID // the users with externally issued tokens who are waiting for an account check
}

// New returns a Service.
func New(deps Deps) *Service {
	return &Service{
		deps: deps, passwords: auth.NewPasswords(), invitations: newInvitationLimits(), unseen: make(chan chat.UserID, unseenMax),
		circles: lru.New[reads.CircleQuery, circle](circlesBytesMax),
	}
}

// Device describes the device that is signing in.
type Device struct {
	ID      chat.DeviceID // "" generates a new ID
	Name    string        // a label by which the user recognizes the device
	Address string        // the IP address of the request
}

// Grant contains the tokens that a device receives when it signs in.
type Grant struct {
	User    chat.UserID
	Device  chat.DeviceID
	Token   string      // the access token
	EndsMS  int64       // the expiry time of the access token, in Unix milliseconds
	Refresh string      // the single-use refresh token
	Joined  chat.ConvID // the conversation that a new user joined during registration
}

// askAll sends the same query to every Raft group that stores users and conversations. Each user and conversation appears in exactly one
// response, even while data moves between groups.
func (s *Service) askAll(ctx context.Context, op string, request func() ([]byte, error)) ([]router.GroupRead, error) {
	return router.WithStableMap(s.deps.Store, func(m *shard.Map) ([]router.GroupRead, error) { return s.askGroups(ctx, op, m.Holders(), request) })
}

// askGroups sends the same query to the given Raft groups, and fails unless all of them respond.
func (s *Service) askGroups(ctx context.Context, op string, groups []shard.GroupID, request func() ([]byte, error)) ([]router.GroupRead, error) {
	req, err := request()
	if err != nil || len(groups) == 0 {
		return nil, err
	}
	reads := router.ToEach(groups, req)
	if err := s.readAll(ctx, op, reads); err != nil {
		return nil, err
	}
	return reads, nil
}

// readAll executes the reads, and fails unless all of them get a response.
func (s *Service) readAll(ctx context.Context, op string, reads []router.GroupRead) error {
	if err := s.deps.Store.ReadEach(ctx, reads, proposeWait); err != nil {
		return err
	}
	if slices.ContainsFunc(reads, func(r router.GroupRead) bool { return !r.Answered }) {
		return chat.E(op, chat.Unavailable, "part of the cluster is unavailable; try again later", nil)
	}
	return nil
}

// do proposes a command to the Raft group that owns `key`, and waits for the result. A rejection is returned as an error.
func (s *Service) do(ctx context.Context, op, key string, cmd fsm.Command) (fsm.Result, error) {
	type answer struct {
		r   fsm.Result
		err error
	}
	done := make(chan answer, 1)
	s.deps.Store.Propose(key, fsm.Encode(nil, cmd), s.deps.Now().Add(proposeWait), func(r fsm.Result, err error) { done <- answer{r, err} })
	select {
	case a := <-done:
		if a.err != nil {
			return a.r, a.err
		}
		return a.r, a.r.Err(op)
	case <-ctx.Done():
		return fsm.Result{}, chat.E(op, chat.Canceled, "the client canceled the request; the change may still have been applied", ctx.Err())
	}
}

func (s *Service) account(ctx context.Context, u chat.UserID) (user.Known, error) {
	return ask(ctx, s, user.AccountQuery{User: u, Level: wire.Linearizable})
}

// ask runs a query. It fails if the cluster's feature level does not support accounts yet.
func ask[T any](ctx context.Context, s *Service, q router.Query[T]) (answer T, err error) {
	if err := s.deps.Store.Level().Allow(fsm.Encode(nil, user.EndSession{})); err != nil {
		return answer, err
	}
	return router.Ask(ctx, s.deps.Store, q)
}

// open creates a session for a device and returns its tokens.
func (s *Service) open(ctx context.Context, a *user.Account, d Device) (Grant, error) {
	opened, err := s.begin(ctx, d, user.OpenSession{User: a.User, Was: a.Password})
	if err != nil {
		return Grant{}, err
	}
	return s.grant(a, opened)
}

// begin validates the device and proposes the command that creates its session.
func (s *Service) begin(ctx context.Context, d Device, c user.OpenSession) (user.Session, error) {
	if d.ID == "" {
		d.ID = chat.DeviceID("d-" + randomHex(8))
	}
	if !chat.ValidID(d.ID) {
		return user.Session{}, chat.E("sign in", chat.Invalid, "device must be 1 to 64 characters from A-Z a-z 0-9 - _ . : @ ~ +", nil)
	}
	name, err := s.label("device", d.Name, chat.TooLarge)
	if err != nil {
		return user.Session{}, err
	}
	c.Device, c.Name = d.ID, name
	r, err := s.do(ctx, "sign in", string(c.User), c)
	if err != nil {
		return user.Session{}, err
	}
	return user.ReadResult(d.ID, r.Data)
}

// grant issues the access token and refresh token of a session.
func (s *Service) grant(a *user.Account, opened user.Session) (Grant, error) {
	own, now := s.deps.Secret(), s.deps.Now()
	who := auth.Principal{User: a.User, Device: opened.Device, Admin: a.Flags&user.Admin != 0, Roles: RolesOf(a), Epoch: opened.Epoch}
	token, err := own.Mint(who, now, accessTTL)
	return Grant{
		User: a.User, Device: opened.Device, Token: token, EndsMS: now.Add(accessTTL).UnixMilli(),
		Refresh: own.SealSession(s.deps.Cluster, auth.SessionToken{User: a.User, Device: opened.Device, Epoch: opened.Epoch, Generation: opened.Generation}),
	}, err
}

// Login signs a device in with a password. The argument `name` is a user name or one of the user's email addresses.
func (s *Service) Login(ctx context.Context, name, password string, d Device) (Grant, error) {
	u, err := s.named(ctx, name, wire.Linearizable)
	if err != nil {
		return Grant{}, err
	}
	a, err := s.attempt(ctx, u, password, d.Address, wire.Linearizable)
	if err != nil {
		return Grant{}, err
	}
	return s.open(ctx, a, d)
}

// attempt checks a password. A wrong password counts toward the throttling of both the user and the IP address.
func (s *Service) attempt(ctx context.Context, u chat.UserID, password, address string, level wire.Level) (*user.Account, error) {
	if s.deps.NoPasswords {
		return nil, errNoPasswords
	}
	done, err := s.beginGuess(ctx, u, address, level)
	if err != nil {
		return nil, err
	}
	outcome := auth.Undecided
	defer func() { done(outcome) }()
	a, err := s.matching(ctx, u, password, level)
	switch {
	case err == nil:
		outcome = auth.Right
	case chat.CodeOf(err) == chat.Unauthenticated:
		outcome = auth.Wrong
	}
	return a, err
}

// candidate reads the account for a user name from a sign-in form. The caller does not have to validate the name first.
func (s *Service) candidate(ctx context.Context, u chat.UserID, level wire.Level) (user.Known, error) {
	if !user.ValidName(u) {
		_, err := ask(ctx, s, user.AccountQuery{User: "nobody", Level: level}) // an invalid name must take as long as a valid one
		return user.Known{}, err
	}
	return ask(ctx, s, user.AccountQuery{User: u, Level: level})
}

// matching returns the account of u if password is correct.
func (s *Service) matching(ctx context.Context, u chat.UserID, password string, level wire.Level) (*user.Account, error) {
	known, err := s.candidate(ctx, u, level)
	if err != nil {
		return nil, err
	}
	ok, err := s.passwords.Matches(ctx, password, known.Password)
	if err != nil {
		return nil, err
	}
	if !ok {
		return nil, chat.E("sign in", chat.Unauthenticated, "the user name or password is wrong", nil)
	}
	return &known.Account, nil
}

// Refresh exchanges a refresh token for a new access token and refresh token.
func (s *Service) Refresh(ctx context.Context, token string) (Grant, error) {
	t, ok := s.deps.Secret().UnsealSession(s.deps.Cluster, token)
	if !ok || t.Generation == 0 {
		return Grant{}, chat.E("refresh", chat.Unauthenticated, "the refresh token is invalid; sign in again", nil)
	}
	r, err := s.do(ctx, "refresh", string(t.User), user.RenewSession{User: t.User, Device: t.Device, Epoch: t.Epoch, Generation: t.Generation})
	if err != nil {
		return Grant{}, err
	}
	renewed, err := user.ReadResult(t.Device, r.Data)
	if err != nil {
		return Grant{}, err
	}
	a, err := s.account(ctx, t.User)
	if err != nil {
		return Grant{}, err
	}
	return s.grant(&a.Account, renewed)
}

// End revokes the session of a device, or all of the user's sessions if device is "".
func (s *Service) End(ctx context.Context, u chat.UserID, device chat.DeviceID, epoch uint64) error {
	_, err := s.do(ctx, "sign out", string(u), user.EndSession{User: u, Device: device, Epoch: epoch})
	s.ended(u, err)
	return err
}

// ended is called after an attempt to revoke sessions of a user. It invalidates the session cache even if the attempt returned an error,
// because the revocation may still have been applied.
func (s *Service) ended(u chat.UserID, err error) {
	s.recent.forget(u)
	if err == nil && s.deps.SignedOut != nil {
		s.deps.SignedOut(u)
	}
}

// EndByToken revokes the session of a refresh token.
func (s *Service) EndByToken(ctx context.Context, token string) error {
	t, ok := s.deps.Secret().UnsealSession(s.deps.Cluster, token)
	if !ok {
		return chat.E("sign out", chat.Unauthenticated, "the refresh token is invalid", nil)
	}
	return s.End(ctx, t.User, t.Device, t.Epoch)
}

// Sessions returns a user's sessions.
func (s *Service) Sessions(ctx context.Context, u chat.UserID) ([]user.Session, error) {
	k, err := s.account(ctx, u)
	return k.Sessions, err
}

// HasPassword reports whether a user has a password. Users who have used only sign-in links or external tokens have none.
func (s *Service) HasPassword(ctx context.Context, u chat.UserID) (bool, error) {
	known, err := s.account(ctx, u)
	return known.Password != "", err
}

// ChangePassword sets a new password, and revokes the sessions of all other devices. A user who signed in with a link and has no password
// yet can omit the old one. A user who signed in with an externally issued token cannot omit it, because the new password would outlive
// that token.
func (s *Service) ChangePassword(ctx context.Context, who auth.Principal, was, password, address string) error {
	if may, err := s.MayHavePassword(ctx, who.User); !may {
		return cmp.Or[error](err, errNoPasswords)
	}
	known, err := s.account(ctx, who.User)
	a := &known.Account
	if first := known.Password == "" && who.Epoch != 0 && known.Flags&user.Bot == 0; err == nil && !first {
		a, err = s.confirm(ctx, who, was, address)
	}
	if err != nil {
		return err
	}
	hash, err := s.passwords.Hash(ctx, password)
	if err != nil {
		return err
	}
	_, err = s.do(ctx, "password", string(who.User), user.ChangeAccount{User: who.User, Was: a.Password, Password: hash, Keep: who.Device})
	s.recent.forget(who.User)
	return err
}

// confirm checks the password of a user who is already signed in, in case someone else is using the device.
func (s *Service) confirm(ctx context.Context, who auth.Principal, password, address string) (*user.Account, error) {
	a, err := s.attempt(ctx, who.User, password, address, wire.Linearizable)
	if chat.CodeOf(err) == chat.Unauthenticated {
		err = chat.E("password", chat.Forbidden, "the current password is wrong", nil)
	}
	return a, err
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
