package account

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// Registered names and an application's user IDs share one namespace, and the server does not know an application's user who has not
// connected yet. An invited person may therefore have taken such an ID. This file keeps the two apart (invariant N7).

const (
	// sharedNames is the handle which records that an application's user has connected with an ID that could be registered. No user has this
	// ID, so it also stands for that fact in the cache of verdicts and in the queue of [Access.LookAtUsers].
	sharedNames = "names/shared"

	// appUser is the default user of the server-side clients.
	appUser chat.UserID = "app"

	// fewRecipients is the number of names that are looked up singly, which needs no leader.
	fewRecipients = 4
)

// chosenHandle names the row that marks an account whose owner chose the name. It includes the request, so that the row of a failed
// registration does not apply to a later account.
func chosenHandle(u chat.UserID, request chat.ClientID) string {
	return "chosen:" + string(u) + ":" + request.String()
}

// checkChoice rejects the names that no one may choose. Applications commonly number their users, who would be locked out.
func checkChoice(u chat.UserID) error {
	switch {
	case u == cliUser, u == appUser:
		return taken()
	case strings.Trim(string(u), "0123456789") == "":
		return chat.E("register", chat.Exists, "user names that consist only of digits are reserved; choose a name with a letter", nil).
			WithReason(chat.ReasonUsernameTaken)
	}
	return nil
}

// markChosen precedes a registration. An operator who opens registration to everyone gives the namespace to the public.
func (s *Provisioning) markChosen(ctx context.Context, u chat.UserID, request chat.ClientID) error {
	if s.deps.Registration == Open {
		return nil
	}
	return s.noteHandle(ctx, "register", chosenHandle(u, request), u)
}

// Adopt declares that a registered account is the one that the application means by its name.
func (s *Provisioning) Adopt(ctx context.Context, u chat.UserID) (*user.Account, error) {
	known, err := s.directory.Known(ctx, u)
	if err != nil {
		return nil, err
	}
	handle := chosenHandle(u, known.Request)
	_, err = s.do(ctx, "adopt", handle, user.FreeHandle{Handle: handle, User: u})
	s.access.forget(u)
	return &known.Account, err
}

func errChosen(op string, code chat.Code, u chat.UserID) error {
	return chat.E(op, code, fmt.Sprintf("%s is an account that an invited person has registered, and may not be the user whom the application means; "+
		"if it is the same person, run chatnode user add %[1]s --adopt, and otherwise use another ID, such as app:%[1]s", u), nil)
}

func signedByApplication(p *auth.Principal) bool { return p.Secret && p.Epoch == 0 && !p.Admin }

// checkOwner rejects an application's token for a name that someone else has chosen.
func (s *Access) checkOwner(p auth.Principal, v verdict) error {
	if !signedByApplication(&p) || p.Identity != "" || !user.ValidName(p.User) {
		return nil
	}
	if v.onlyTokens && p.Roles == 0 && s.namesShared.CompareAndSwap(false, true) {
		s.lookLater(sharedNames)
	}
	chosen, err := s.isChosen(context.Background(), p.User, v.registration)
	if chosen {
		return errChosen("authenticate", chat.Unauthenticated, p.User)
	}
	return err
}

// isChosen reports whether an account has a [chosenHandle]. That row is older than the account, so its absence is final.
func (s *Access) isChosen(ctx context.Context, u chat.UserID, registration chat.ClientID) (bool, error) {
	if registration.IsZero() {
		return false, nil
	}
	id := user.SessionID{User: u, Device: chosenVerdict}
	if v, _ := s.cached(id); v.confirmed {
		return false, nil
	}
	chosen, current, err := s.hasHandle(ctx, chosenHandle(u, registration))
	if current && !chosen {
		s.remember(id, verdict{at: s.deps.Now(), confirmed: true})
	}
	return chosen, err
}

// hasHandle reads from the leader, or else from any replica, in which case the result is not current.
func (s *Access) hasHandle(ctx context.Context, handle string) (exists, current bool, err error) {
	brief, cancel := context.WithTimeout(ctx, s.deps.RoundTrip.Timeout(leaderWait))
	defer cancel()
	if holder, err := ask(brief, s.backend, user.HandleQuery{Handle: handle}); err == nil {
		return holder != "", true, nil
	}
	brief, cancel = context.WithTimeout(ctx, s.deps.RoundTrip.Timeout(replicaWait))
	defer cancel()
	holder, err := ask(brief, s.backend, user.HandleQuery{Handle: handle, Stale: true})
	if err != nil {
		return false, false, errOwnerUnknown(err)
	}
	return holder != "", false, nil
}

func errOwnerUnknown(cause error) error {
	return chat.E("authenticate", chat.Unavailable, "the owner of a user name cannot be checked right now; try again", cause)
}

// recordSharedNames stores [sharedNames] for the other processes.
func (s *Access) recordSharedNames(ctx context.Context) error {
	if exists, _, err := s.hasHandle(ctx, sharedNames); err != nil || exists {
		return err
	}
	return s.noteHandle(ctx, "reserve a name", sharedNames, cliUser)
}

// sharesNames reports whether [sharedNames] exists. An outage does not change the last result.
func (s *Access) sharesNames(ctx context.Context) (bool, error) {
	if s.namesShared.Load() {
		return true, nil
	}
	id, at := user.SessionID{User: sharedNames}, s.deps.Now()
	v, known := s.cached(id)
	if at.Sub(v.at) < verdictLife {
		return false, nil
	}
	exists, _, err := s.hasHandle(ctx, sharedNames)
	switch {
	case exists:
		s.namesShared.Store(true)
	case err == nil || known:
		s.remember(id, verdict{at: at})
		return false, nil
	}
	return exists, err
}

// CheckRecipients rejects a request in which an application, or one of its users, gives something to a name that an invited person has
// chosen. An application whose own users cannot be confused with accounts can only mean the account, and so can the console and the CLI.
// It may modify users.
func (s *Access) CheckRecipients(who *auth.Principal, users []chat.UserID) error {
	isApplication := signedByApplication(who) || who.IsApp() && who.Epoch == 0
	if !isApplication || who.User == cliUser {
		return nil
	}
	if users = slices.DeleteFunc(users, s.cannotBeChosen); len(users) == 0 {
		return nil
	}
	if shared, err := s.sharesNames(context.Background()); err != nil || !shared {
		return err
	}
	if len(users) > fewRecipients {
		users = s.withoutUnregistered(users)
	}
	lookups, ctx := contain.WithContext(context.Background())
	lookups.SetLimit(lookupsInFlight)
	for _, u := range users {
		lookups.Go(func() error { return s.checkRecipient(ctx, u) })
	}
	return lookups.Wait()
}

// withoutUnregistered omits the names that nobody has registered. It asks for many at once, which costs far less than a lookup for each. A
// name stays if its leader does not respond in time.
func (s *Access) withoutUnregistered(users []chat.UserID) (left []chat.UserID) {
	ctx, cancel := context.WithTimeout(context.Background(), s.deps.RoundTrip.Timeout(leaderWait))
	defer cancel()
	m := s.deps.Store.Map()
	if m == nil {
		return users
	}
	for some := range slices.Chunk(users, user.ListMax) {
		parts := make([]router.GroupRead, len(some))
		for i, u := range some {
			parts[i].Group = m.GroupOfKey(string(u))
			parts[i].Request, _ = user.AccountQuery{User: u}.Request() // the name is valid
		}
		_ = s.deps.Store.ReadEach(ctx, parts, leaderWait) // each read has its own outcome
		for i, u := range some {
			known, err := user.AccountQuery{}.Decode(parts[i].Answer)
			if !parts[i].Answered || err != nil || !known.Request.IsZero() {
				left = append(left, u)
			}
		}
	}
	return left
}

// cannotBeChosen needs no read, so that further direct messages to a user cost little.
func (s *Access) cannotBeChosen(u chat.UserID) bool {
	if !user.ValidName(u) {
		return true
	}
	v, _ := s.cached(user.SessionID{User: u, Device: chosenVerdict})
	return v.confirmed
}

func (s *Access) checkRecipient(ctx context.Context, u chat.UserID) error {
	u = chat.UserID(strings.Clone(string(u))) // the cache outlives the frame
	id, at := user.SessionID{User: u, Device: chosenVerdict}, s.deps.Now()
	reading, cancel := context.WithTimeout(ctx, s.deps.RoundTrip.Timeout(liveWait))
	defer cancel()
	known, err := ask(reading, s.backend, user.AccountQuery{User: u, Level: wire.Stale})
	if err != nil {
		return errOwnerUnknown(err)
	}
	if known.Exists && known.Request.IsZero() { // the name is reserved for tokens
		s.remember(id, verdict{at: at, confirmed: true})
	}
	chosen, err := s.isChosen(ctx, u, known.Request)
	if chosen {
		return errChosen("authorize", chat.Forbidden, u)
	}
	return err
}
