package writes

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/content/searchquery"
	"github.com/chatnode/chatnode/service/guest"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/service/search"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// This file handles requests that name a person by their linked SSO identity instead of their account (ADR 0136). The identity may also be
// the ID of a disabled second account that is still a member of conversations.

// Identities finds the accounts of linked identities. [account.Access] implements it, and documents the methods.
type Identities interface {
	Resolve(ctx context.Context, ids ...chat.UserID) (map[chat.UserID]chat.UserID, error)
	ResolveCached(ctx context.Context, ids ...chat.UserID) map[chat.UserID]chat.UserID
	NeedsLookup(ids ...chat.UserID) bool
}

// Links maps linked identities to their accounts.
type Links map[chat.UserID]chat.UserID

// Account returns the account that a user ID stands for.
func (l Links) Account(u chat.UserID) chat.UserID { return cmp.Or(l[u], u) }

// Accounts returns the distinct accounts that user IDs stand for, in the same order.
func (l Links) Accounts(ids []chat.UserID) []chat.UserID {
	if len(l) == 0 {
		return ids
	}
	accounts := make([]chat.UserID, 0, len(ids))
	for _, u := range ids {
		if account := l.Account(u); !slices.Contains(accounts, account) {
			accounts = append(accounts, account)
		}
	}
	return accounts
}

// Resolver resolves the user IDs in the requests of one caller. For a guest, it omits the accounts that they may not see. The zero value
// finds no links.
type Resolver struct {
	identities Identities
	backend    Backend
	who        *auth.Principal
}

// ResolverFor returns the resolver for a caller. A nil Sender has the zero value.
func (s *Sender) ResolverFor(who *auth.Principal) Resolver {
	if s == nil {
		return Resolver{}
	}
	return Resolver{s.identities, s.backend, who}
}

// Current reads the links of the given IDs. Use it for changes.
func (r Resolver) Current(ctx context.Context, ids ...chat.UserID) (Links, error) {
	if r.identities == nil {
		return nil, nil //nolint:nilnil // an empty map
	}
	links, err := r.resolve(ctx, ids)
	if err != nil {
		return nil, err
	}
	return r.visible(ctx, links), nil
}

// resolve keeps an identity that has not signed in yet from a guest, who can give it nothing.
func (r Resolver) resolve(ctx context.Context, ids []chat.UserID) (Links, error) {
	links, err := r.identities.Resolve(ctx, ids...)
	if chat.CodeOf(err) == chat.Forbidden && r.who.Guest {
		return links, nil
	}
	return links, err
}

// Cached returns links that may be outdated or incomplete. Use it for messages and reads.
func (r Resolver) Cached(ctx context.Context, ids ...chat.UserID) Links {
	if r.identities == nil {
		return nil
	}
	return r.visible(ctx, r.identities.ResolveCached(ctx, ids...))
}

func (r Resolver) visible(ctx context.Context, links Links) Links {
	if len(links) == 0 || !r.who.Guest {
		return links
	}
	seen, err := guest.Visible(ctx, r.backend, r.who, slices.Collect(maps.Values(links)))
	links = maps.Clone(links)
	maps.DeleteFunc(links, func(_, account chat.UserID) bool { return err != nil || !slices.Contains(seen, account) })
	return links
}

// members returns those of the identities and accounts that are members of a conversation. It returns none if the caller cannot read it.
func (r Resolver) members(ctx context.Context, id chat.ConvID, links Links) (map[chat.UserID]bool, error) {
	users := slices.AppendSeq(slices.Collect(maps.Keys(links)), maps.Values(links))
	slices.Sort(users)
	members := map[chat.UserID]bool{}
	for chunk := range slices.Chunk(slices.Compact(users), reads.RosterMax) {
		found, err := router.Ask(ctx, r.backend, reads.RolesQuery{Conv: id, User: queries.ReaderOf(r.who), Users: chunk, Limit: len(chunk)})
		if err != nil && wire.FaultOf(chat.CodeOf(err)).Retry { // the state machine reports any other error itself
			return nil, err
		}
		for _, m := range found.List {
			members[m.User] = true
		}
	}
	return members, nil
}

// WithAccounts extends a search for or without the messages of linked identities to their accounts. Their second accounts stay included.
func (r Resolver) WithAccounts(ctx context.Context, q search.Query) search.Query {
	if len(q.Senders) > searchquery.SendersMax || len(q.Conditions) > searchquery.FiltersMax+searchquery.WordsMax { // the search is rejected
		return q
	}
	senders := slices.Clone(q.Senders)
	for _, c := range q.Conditions {
		if c.Kind == searchquery.From {
			senders = append(senders, chat.UserID(c.Text))
		}
	}
	links := r.Cached(ctx, senders...)
	named := q.Senders
	q.Senders = links.Accounts(named)
	for _, u := range named {
		if links[u] != "" && len(q.Senders) < searchquery.SendersMax {
			q.Senders = append(q.Senders, u)
		}
	}
	for _, c := range q.Conditions {
		if account := links[chat.UserID(c.Text)]; c.Kind == searchquery.From && account != "" {
			c.Text = string(account)
			q.Conditions = append(q.Conditions, c)
		}
	}
	return q
}

// rejection returns the rejection of a request that must name the account itself. Released clients take a conflict for a reused ID.
func (r Resolver) rejection(ctx context.Context, identity, account chat.UserID) fsm.Result {
	if len(r.visible(ctx, Links{identity: account})) == 0 {
		return fsm.Refuse(chat.Forbidden, string(identity)+" uses another account now; ask a member for its name")
	}
	return fsm.Refuse(chat.Forbidden, fmt.Sprintf("%s signs in to the account %s; name that account instead", identity, account))
}

// ErrOnlySecondAccount is the response to a request that has been applied to an identity's second account, although the caller may have
// meant the person. An offboarding script must not take that for success.
func ErrOnlySecondAccount(identity, account chat.UserID) error {
	return chat.E("link", chat.Forbidden,
		fmt.Sprintf("the request was applied to %s, but that person signs in to the account %s; repeat it for that account", identity, account), nil)
}

// resolvedMax is more members than the state machine accepts in one request, so that a longer list costs no lookups.
const resolvedMax = 2 * chat.MembersPerCommand

// resolvedRequest is a request that changes members, after its linked identities have been handled.
type resolvedRequest struct {
	req       wire.Request
	rewritten bool       // req is a copy that names accounts instead of identities
	rejection fsm.Result // the request must name an account itself
	partial   error      // the response if the request succeeds; see [ErrOnlySecondAccount]

	partialRetry error // likewise, if the request turns out to repeat one that has removed the second account
}

// resolveMembers replaces the linked identities in a request with their accounts. It rejects the request instead if the client has derived
// something from the user IDs: the ID of a direct conversation, or the signatures of an encrypted one.
//
// A removal applies to the second account while that is a member, because there is no other way to name it.
func (r Resolver) resolveMembers(ctx context.Context, req wire.Request) (resolvedRequest, error) {
	result, id, changes := resolvedRequest{req: req}, req.Head().Conv, rolesGiven(req)
	if r.identities == nil || len(changes) == 0 || len(changes) > resolvedMax {
		return result, nil
	}
	create, creates := req.(*wire.CreateRequest)
	if creates {
		changes[0].User = cmp.Or(create.To, chat.DirectPeer(id, r.who.User)) // rolesGiven has made a copy
	}
	users := make([]chat.UserID, len(changes))
	for i, c := range changes {
		users[i] = c.User
	}
	links, err := r.resolve(ctx, users)
	if !creates { // a guest can only remove members here, and learns nothing by naming a stranger
		links = r.visible(ctx, links)
	}
	if err != nil || len(links) == 0 {
		return result, err
	}
	var isMember map[chat.UserID]bool
	if !creates {
		if isMember, err = r.members(ctx, id, links); err != nil {
			return result, err
		}
	}
	signed, direct := chat.IsPrivate(id) || req.Type() == wire.Key, creates && create.Kind == chat.Direct
	named := make(map[chat.UserID]bool, len(users))
	for _, u := range users {
		named[u] = true
	}
	if creates && !r.who.IsApp() {
		named[r.who.User] = true
	}
	var resolved []chat.Change
	for _, c := range changes {
		account, removes := links[c.User], c.Role == chat.NoRole
		staysIn := isMember[account] && !named[account] && r.who.IsApp() // a person chooses from the list of members, and sees both
		switch {
		case account == "":
		case removes && isMember[c.User], removes && signed && !isMember[account]:
			if staysIn {
				result.partial = ErrOnlySecondAccount(c.User, account)
			}
		case signed || direct, isMember[c.User] && !r.who.IsApp(): // changing the second account's role must not add the person
			return resolvedRequest{req: req, rejection: r.rejection(ctx, c.User, account)}, nil
		case named[account]:
			result.rewritten = true
			continue
		default:
			if removes && staysIn {
				result.partialRetry = ErrOnlySecondAccount(c.User, account)
			}
			c.User, named[account], result.rewritten = account, true, true
		}
		resolved = append(resolved, c)
	}
	if result.rewritten {
		result.req = withMembers(req, resolved)
	}
	return result, nil
}

// withMembers returns a copy of a create or members request with other changes, in the form of [rolesGiven].
func withMembers(req wire.Request, changes []chat.Change) wire.Request {
	switch req := req.(type) {
	case *wire.CreateRequest:
		changed := *req
		changed.Members = changes[1:]
		return &changed
	case *wire.MembersRequest:
		changed := *req
		changed.Changes = changes
		return &changed
	}
	return req
}

// mayResolveMentions is false for an encrypted conversation, where the server adds nothing to what the sender has signed.
func (m *Outgoing) mayResolveMentions() bool { return m.hasMentions() && !chat.IsPrivate(m.cmd.Conv) }

// mentionAccounts lets the mention of an identity reach its account in the way that a user group reaches its members. The entry stays as it
// was sent, so it reveals no account, and a retry is recognized even if the link has changed.
func (s *Sender) mentionAccounts(ctx context.Context, m *Outgoing) error {
	if s.identities == nil || len(m.cmd.Mentions) > chat.MentionsMax { // the state machine rejects so many
		return nil
	}
	links, reached := s.identities.ResolveCached(ctx, m.cmd.Mentions...), &m.cmd.Groups
	for _, u := range m.cmd.Mentions {
		account := links[u]
		if account != "" && len(reached.Users) < chat.UserGroupMembersMax && !slices.Contains(reached.Users, account) {
			reached.Users = append(reached.Users, account)
		}
	}
	return nil
}

// rejectIdentity prevents a direct message to a linked identity, which nobody would read. A retry still gets its ack, as in
// [Sender.checkRecipient].
func (s *Sender) rejectIdentity(ctx context.Context, m *Outgoing) error {
	if s.identities == nil {
		return nil
	}
	peer := chat.DirectPeer(m.cmd.Conv, m.cmd.Sender)
	account := s.identities.ResolveCached(ctx, peer)[peer]
	if account == "" {
		return nil
	}
	rejection, done := s.ResolverFor(&m.who).rejection(ctx, peer, account), m.done
	m.cmd.After = m.cmd.ClientID
	m.done = func(r fsm.Result, err error) { done(blame(r, rejection), err) }
	return nil
}

// needsLookup reports whether [Sender.mentionAccounts] or [Sender.rejectIdentity] would wait for the network.
func (s *Sender) needsLookup(m *Outgoing) bool {
	if s.identities == nil {
		return false
	}
	if m.mayResolveMentions() && s.identities.NeedsLookup(m.cmd.Mentions...) {
		return true
	}
	return m.isDirectMessage() && s.identities.NeedsLookup(chat.DirectPeer(m.cmd.Conv, m.cmd.Sender))
}
