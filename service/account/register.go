package account

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/mono"
)

// Registration is what somebody gives who wants an account.
type Registration struct {
	Name       string
	Password   string
	Invitation string        // from an administrator
	Join       Link          // an invitation to a conversation, in place of that; zero for none
	Profile    []byte        // to begin with, or nil
	Request    chat.ClientID // the same for every retry; zero for a new one
}

// Register makes an account for somebody who comes by himself, and signs his device in.
func (s *Service) Register(ctx context.Context, r Registration, d Device) (Grant, error) {
	if _, err := s.label("device", d.Name, chat.TooLarge); err != nil { // before the account is made
		return Grant{}, err
	}
	u := chat.UserID(strings.ToLower(r.Name))
	admit, err := s.allows(ctx, r, d.Address)
	if err != nil && !s.isRetry(ctx, u, r.Request) { // the first attempt may have used the invitation up
		return Grant{}, err
	}
	done, err := s.failures.Begin(s.deps.Now(), "register "+string(u), d.Address)
	if err != nil {
		return Grant{}, err
	}
	outcome := auth.Undecided
	defer func() { done(outcome) }()
	a, err := s.add(ctx, u, r, 0, false, admit)
	if chat.CodeOf(err) == chat.Exists {
		outcome = auth.Wrong // who asks for many names would learn who is here
	}
	if err != nil {
		return Grant{}, err
	}
	g, err := s.open(ctx, a, d)
	if err != nil {
		return Grant{}, err
	}
	// The account exists now, so what follows must not keep its user from getting the session.
	if r.Profile != nil {
		if err := s.SetProfile(ctx, u, r.Profile); err != nil {
			s.deps.Log.Info("registered a new user, but failed to store their display name", "user", u, "err", err)
		}
	}
	if r.Join != (Link{}) {
		g.Joined = s.join(ctx, r.Join, u, g.Device)
	}
	return g, nil
}

// isRetry reports whether a request has made the account already.
func (s *Service) isRetry(ctx context.Context, u chat.UserID, request chat.ClientID) bool {
	if request.IsZero() || !user.ValidName(u) {
		return false
	}
	known, err := s.account(ctx, u)
	return err == nil && known.Exists && known.Request == request
}

// admission uses an invitation up for a name, and returns the handle that records this. It is nil where none is needed.
type admission func(ctx context.Context, u chat.UserID) (handle string, err error)

// allows checks that somebody may register, without using anything up yet.
func (s *Service) allows(ctx context.Context, r Registration, address string) (admission, error) {
	switch {
	case s.deps.Registration == Closed:
		return nil, chat.E("register", chat.Forbidden, "registration is closed on this server; ask an administrator for an account", nil)
	case r.Join != (Link{}):
		return s.admitByLink(ctx, r.Join, address)
	case s.deps.Registration == Open:
		return nil, nil
	}
	i, ok := s.deps.Secret().UnsealInvitation(s.deps.Cluster, pasted(r.Invitation))
	switch {
	case r.Invitation == "":
		return nil, chat.E("register", chat.Forbidden, "you need an invitation to register; ask an administrator for one", nil)
	case !ok:
		return nil, chat.E("register", chat.Forbidden, "the invitation is not valid; check that you copied all of it, or ask for a new one", nil)
	case i.EndsMS < s.deps.Now().UnixMilli():
		return nil, chat.E("register", chat.Forbidden, "the invitation has expired; ask for a new one", nil)
	}
	handle := fmt.Sprintf("invite:%016x", i.Number)
	return func(ctx context.Context, u chat.UserID) (string, error) { return handle, s.claim(ctx, handle, u) }, nil
}

// add makes an account with a password. A retry finds the account that it has made. An
// operator may give a name to who has it by tokens, and the first whom he adds becomes the
// administrator.
func (s *Service) add(ctx context.Context, u chat.UserID, r Registration, flags user.Flags, operator bool, admit admission) (*user.Account, error) {
	if !user.ValidName(u) {
		return nil, chat.E("register", chat.Invalid, "a user name must be 2 to 30 characters from a-z 0-9 . _ - and start with a letter or digit", nil)
	}
	known, err := s.account(ctx, u)
	if err != nil {
		return nil, err
	}
	if known.Exists && (r.Request.IsZero() || known.Request != r.Request) {
		return nil, taken()
	}
	if known.Exists { // a retry
		ok, err := s.passwords.Matches(ctx, r.Password, known.Password)
		if err == nil && !ok {
			err = taken()
		}
		return &known.Account, err
	}
	if !operator {
		if used, err := s.used(ctx, u); err != nil || used {
			return nil, cmp.Or(err, taken())
		}
	}
	var hash string
	if r.Password != "" || !operator {
		if hash, err = s.passwords.Hash(ctx, r.Password); err != nil {
			return nil, err
		}
	}
	if r.Request.IsZero() {
		_, _ = rand.Read(r.Request[:]) // never fails
	}
	invitation, err := s.useInvitation(ctx, admit, u, r.Request)
	if err != nil {
		return nil, err
	}
	if !operator {
		if err := s.vacate(ctx, u); err != nil {
			return nil, err
		}
	} else {
		first, err := s.deps.First(ctx, u)
		if err != nil {
			return nil, err
		}
		if first {
			flags |= user.Admin
		}
	}
	_, err = s.do(ctx, "register", string(u), user.Register{User: u, Request: r.Request, Password: hash, Flags: flags})
	if chat.CodeOf(err) == chat.Exists && invitation != "" {
		s.giveBack(ctx, invitation, u)
	}
	return &user.Account{User: u, Flags: flags, Password: hash}, err
}

// useInvitation uses an invitation up, if one is needed, and returns its handle. Two requests for the same name can both
// hold that handle, so each also leaves one of its own for [Service.giveBack].
func (s *Service) useInvitation(ctx context.Context, admit admission, u chat.UserID, request chat.ClientID) (string, error) {
	if admit == nil {
		return "", nil
	}
	invitation, err := admit(ctx, u)
	if err != nil {
		return "", err
	}
	own := usedBy(invitation, request)
	if _, err := s.do(ctx, "register", own, user.ClaimHandle{Handle: own, User: u}); err != nil && chat.CodeOf(err) != chat.Exists {
		return "", err
	}
	return invitation, nil
}

func usedBy(invitation string, request chat.ClientID) string {
	return invitation + ":" + request.String()
}

// giveBack frees the invitation of a request that has lost its name to another one, unless that one has made the account with
// the same invitation. After an error the invitation is lost.
func (s *Service) giveBack(ctx context.Context, invitation string, u chat.UserID) {
	winner, err := s.account(ctx, u)
	if err != nil {
		return
	}
	if holder, err := ask(ctx, s, user.HandleQuery{Handle: usedBy(invitation, winner.Request)}); err == nil && holder == "" {
		_, _ = s.do(ctx, "register", invitation, user.FreeHandle{Handle: invitation, User: u})
	}
}

// claim uses an invitation up for a name. If it was used for another one, and no account came of that, the node
// or the caller had gone: whoever has the invitation goes on with it, once that attempt cannot succeed any more.
func (s *Service) claim(ctx context.Context, invitation string, u chat.UserID) error {
	for waited := chat.UserID(""); ; {
		_, err := s.do(ctx, "register", invitation, user.ClaimHandle{Handle: invitation, User: u})
		if chat.CodeOf(err) != chat.Exists {
			return err
		}
		other, err := ask(ctx, s, user.HandleQuery{Handle: invitation})
		if err != nil {
			return err
		}
		if other == "" { // it was given back meanwhile
			continue
		}
		known, err := s.account(ctx, other)
		switch {
		case err != nil:
			return err
		case known.Exists:
			return chat.E("register", chat.Forbidden, "the invitation has already been used; sign in if you used it, or ask for a new one", nil)
		case waited == other:
			_, err = s.do(ctx, "register", invitation, user.FreeHandle{Handle: invitation, User: other})
		case !mono.Sleep(ctx, proposeWait):
			err = chat.E("register", chat.Canceled, "the client canceled the request", ctx.Err())
		}
		if err != nil {
			return err
		}
		waited = other
	}
}

// used reports whether somebody without an account has written under a name, or has begun a
// conversation: he came by a token so lately that [Service.LookAtUsers] has not kept his name yet. Who
// was only written to has done neither. While a cluster is upgraded the answer is busy, since
// names of before are kept only when all conversations are listed.
func (s *Service) used(ctx context.Context, u chat.UserID) (bool, error) {
	q := reads.FeedQuery{User: u}
	parts, err := s.askAll(ctx, "register", q.Request)
	if err != nil {
		return false, err
	}
	var passive rows.MarkFlags // what others can do to a mark
	if s.deps.Store.Level() >= fsm.Level3 {
		passive = rows.Mentioned
	}
	for _, r := range parts {
		f, err := q.Decode(r.Answer)
		own := func(row reads.FeedRow) bool { return row.Flags&^passive != 0 || row.Role == chat.Owner }
		if err != nil || f.More || slices.ContainsFunc(f.Rows, own) {
			return true, err
		}
	}
	return false, nil
}

func taken() error {
	return chat.E("register", chat.Exists, "this user name is taken; choose another one", nil)
}

// Invitation makes one that lets one user register within a time.
func (s *Service) Invitation(ttl time.Duration) string {
	return s.deps.Secret().SealInvitation(s.deps.Cluster, auth.Invitation{
		Number: randomNumber(), EndsMS: s.deps.Now().Add(ttl).UnixMilli(),
	})
}

// ConversationCode is the code of an invitation to a conversation: the same for each retry of a
// request, which has the same id.
func (s *Service) ConversationCode(conv chat.ConvID, by chat.UserID, request chat.ClientID) string {
	return s.deps.Secret().Derive(s.deps.Cluster, append(request[:], string(conv)+" "+string(by)...))
}
