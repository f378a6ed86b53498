package account

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
)

// This file decides which identity belongs to an account when an administrator links many at once.

// LinkOptions apply to all accounts of an administrator's request.
type LinkOptions struct {
	Prefix  string `json:"prefix,omitempty"`  // of the identity provider
	Replace bool   `json:"replace,omitempty"` // also disable duplicates that are in use
	DryRun  bool   `json:"dry_run,omitempty"`
}

// LinkTarget names an account to link or unlink.
type LinkTarget struct {
	User chat.UserID `json:"user"`
	To   string      `json:"to,omitempty"` // an identity, or an email address at the provider; the default is the account's verified address
}

// The values of [LinkOutcome.State].
const (
	LinkDone     = "linked"
	LinkWaiting  = "waiting" // for the provider to present the email address
	LinkUndone   = "unlinked"
	LinkSkipped  = "skipped"
	LinkExisting = "already_linked"
)

// LinkOutcome describes what has happened to an account, or would happen.
type LinkOutcome struct {
	User     chat.UserID `json:"user"`
	State    string      `json:"state"`
	Identity chat.UserID `json:"identity,omitempty"`
	Email    string      `json:"email,omitempty"`
	Note     string      `json:"note,omitempty"`
}

// settle turns an error that concerns only this account into its outcome.
func (o LinkOutcome) settle(err error) (LinkOutcome, error) {
	if e, ok := errors.AsType[*chat.Error](err); ok && (e.Code == chat.Conflict || e.Code == chat.Invalid) {
		o.State, o.Note, err = LinkSkipped, e.Msg, nil
	}
	return o, err
}

var errOwnAccount = cannotLink("this would end your own session; run the command with the auth secret instead")

// LinkAccount links an account on behalf of an administrator. If its identity is not known yet, the account waits for it.
func (s *Provisioning) LinkAccount(ctx context.Context, by auth.Principal, t LinkTarget, o LinkOptions) (LinkOutcome, error) {
	out := LinkOutcome{User: t.User, State: LinkWaiting}
	i, err := s.directory.Imported(ctx, t.User)
	if err != nil {
		return out, err
	}
	linked := i.Account.Linked.Identity
	if linked != "" && i.Account.Flags&user.Deleted == 0 && (t.To == "" || t.To == string(linked) || foldAddress(t.To) == i.Identity.Address) {
		out.State, out.Identity = LinkExisting, linked
	} else if err := s.planLink(ctx, &i, t.To, o, &out); err != nil {
		return out.settle(err)
	}
	if out.State == LinkDone && by.User == t.User && hasSession(by) {
		return out.settle(errOwnAccount)
	}
	if o.DryRun {
		return out, nil
	}
	c := user.LinkIdentity{SessionID: user.SessionID{User: t.User}, Identity: out.Identity}
	if out.State == LinkWaiting {
		c.Awaits, c.Replace = o.Prefix+out.Email, o.Replace || t.To == "" && i.Account.Linked.Replace
	}
	return out.settle(s.link(ctx, c))
}

func (s *Provisioning) planLink(ctx context.Context, i *user.Imported, to string, o LinkOptions, out *LinkOutcome) (err error) {
	if err := checkLinkable(&i.Mailbox); err != nil {
		return err
	}
	switch {
	case to == "":
		out.Identity, out.Email, err = s.matchAccount(ctx, i, o.Prefix)
		awaits := i.Account.Linked.Awaits // an operator may have stated it
		if awaits != "" && (chat.CodeOf(err) == chat.Conflict || err == nil && awaits != o.Prefix+out.Email) {
			return cannotLink("the account awaits %s; change that with --to or unlink-sso", strings.TrimPrefix(awaits, o.Prefix))
		}
	case strings.HasPrefix(to, o.Prefix) && to != o.Prefix && chat.ValidUserID(to) && (o.Prefix != "" || !strings.Contains(to, "@")):
		out.Identity = chat.UserID(to)
	default:
		if out.Email, err = handleOf(to); err != nil {
			return cannotLink("%.120q is neither an email address nor a user ID that begins with %q", to, o.Prefix)
		}
		out.Identity, err = s.identityWith(ctx, o.Prefix, out.Email)
	}
	if err != nil {
		return err
	}
	if out.Identity == "" {
		other, err := s.holderOf(ctx, user.IdentityLink{Awaits: o.Prefix + out.Email})
		if other.Exists && other.User != out.User {
			return cannotLink("the account %s awaits the same address; unlink it first", other.User)
		}
		return err
	}
	out.State = LinkDone
	hasDuplicate, err := s.checkIdentity(ctx, out.User, out.Identity, o.Replace)
	if hasDuplicate {
		out.Note = "disables the account " + string(out.Identity)
	}
	return err
}

// matchAccount returns an account's identity, if it is known, and the verified email address that identifies the user.
func (s *Provisioning) matchAccount(ctx context.Context, i *user.Imported, prefix string) (identity chat.UserID, address string, err error) {
	identity, err = ask(ctx, s.backend, user.HandleQuery{Handle: duplicateHandle(i.Account.User)})
	if err != nil {
		return "", "", err
	}
	if identity != "" && i.To() == "" && strings.HasPrefix(string(identity), prefix) {
		described, err := s.directory.Identity(ctx, identity)
		return identity, described.Address, err
	}
	// Below feature level 8, only an import remembers the address that a duplicate has taken.
	if address = i.Exported.Address; address != "" && (i.Verified(address) || !slices.Contains(i.Handles, address)) {
		if identity, err = s.identityWith(ctx, prefix, address); err != nil || identity != "" || i.Verified(address) {
			return identity, address, err
		}
	}
	if address = i.To(); address == "" {
		return "", "", cannotLink("the account has no verified email address; name one with --to or --file")
	}
	identity, err = s.identityWith(ctx, prefix, address)
	return identity, address, err
}

// identityWith returns the identity for which a provider has vouched that it has an email address, or "".
func (s *Provisioning) identityWith(ctx context.Context, prefix, address string) (chat.UserID, error) {
	page, err := s.Roster(prefix).Read(ctx, user.RosterQuery{Term: user.EmailTerm(address), Limit: user.ListMax})
	records := slices.DeleteFunc(page.Records, func(l user.Record) bool { return foldAddress(l.Address) != address })
	switch {
	case err != nil:
		return "", err
	case len(records) > 1:
		return "", cannotLink("%s and %s both have this email address; name one of them with --to", records[0].ProviderID(), records[1].ProviderID())
	case len(records) == 1 && !records[0].Active:
		return "", cannotLink("the provider has deactivated this person; disable the account if they have left")
	case len(records) == 1:
		return records[0].ProviderID(), nil
	}
	holder, err := ask(ctx, s.backend, user.HandleQuery{Handle: address})
	if err != nil || holder == "" {
		return "", err
	}
	m, err := s.mailbox(ctx, holder)
	if identity := m.Account.ProviderID(); m.Identity.Address == address && m.Verified(address) && strings.HasPrefix(string(identity), prefix) {
		return identity, err
	}
	return "", err
}

// duplicateHandle returns the name of the row that records which identity has taken over an account's verified email address.
func duplicateHandle(u chat.UserID) string { return "duplicate-" + user.OriginHash(string(u)) }

// noteDuplicate is called before an identity for whose address the provider vouches takes that address from the account u.
func (s *Provisioning) noteDuplicate(ctx context.Context, u, identity chat.UserID, address string) error {
	if s.deps.Store.Level() < fsm.Level8 {
		return nil
	}
	m, err := s.mailbox(ctx, u)
	if err != nil || !m.Verified(address) || m.Identity.Known {
		return err
	}
	if err := s.noteHandle(ctx, opLink, duplicateHandle(u), identity); chat.CodeOf(err) != chat.Exists {
		return err
	}
	return nil
}

// UnlinkAccount undoes [Provisioning.LinkAccount] or [Provisioning.LinkOwn] on behalf of an administrator.
func (s *Provisioning) UnlinkAccount(ctx context.Context, by auth.Principal, t LinkTarget, o LinkOptions) (LinkOutcome, error) {
	known, err := s.account(ctx, t.User)
	l := known.Linked
	out := LinkOutcome{User: t.User, State: LinkUndone, Identity: l.Identity, Email: strings.TrimPrefix(l.Awaits, o.Prefix)}
	switch {
	case err != nil:
		return out, err
	case l.Handle() == "", known.Flags&user.Deleted != 0, !strings.HasPrefix(string(l.Identity)+l.Awaits, o.Prefix):
		return out.settle(cannotLink("the account is not linked to this provider"))
	case l.Identity == "":
	case by.User == t.User && hasSession(by):
		return out.settle(errOwnAccount)
	case l.Password == "" || known.Rejected:
		out.Note = "has no password afterward; run chatnode user reset " + string(t.User) + " --link"
	}
	if o.DryRun {
		return out, nil
	}
	return out.settle(s.unlink(ctx, &known.Account))
}
