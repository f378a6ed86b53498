package account

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/lru"
)

// A linked person has two names: their account, and the identity by which their provider knows them. This file is the only place that
// turns a user ID from a request into the account. Package writes applies it to conversations, and package admin to the admin API.
// TestEveryUserIDHandlesLinkedIdentities in test/access lists what each route and frame does with the result.

const (
	lookupsInFlight = 64 // per request
	linksCachedMax  = 64 << 10

	// Almost no ID is a linked identity, so that result is kept long enough to take the lookup off the message path. A link that was
	// undone must end as soon as a revoked session does, and a failed lookup must not delay every message during an outage.
	unlinkedLife = time.Minute
	linkedLife   = verdictLife
	unknownLife  = 5 * time.Second
)

// linkCache holds the results of recent lookups. It is safe for concurrent use.
type linkCache struct {
	mu      sync.Mutex // guards results
	results *lru.Map[chat.UserID, cachedLink]
}

type cachedLink struct {
	account chat.UserID // "" if the ID is not linked
	expires time.Time
}

func newLinkCache() *linkCache {
	return &linkCache{results: lru.NewMap[chat.UserID, cachedLink](linksCachedMax)}
}

func (c *linkCache) get(u chat.UserID, now time.Time) (account chat.UserID, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	link, _ := c.results.Get(chat.UserID(strings.Clone(string(u)))) // a hit may store the key, which must not keep a frame in memory
	return link.account, now.Before(link.expires)
}

func (c *linkCache) put(u, account chat.UserID, expires time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.results.Put(chat.UserID(strings.Clone(string(u))), cachedLink{account, expires})
}

// invalidate drops the result that a command of this process may have changed. Other processes notice when theirs expires.
func (c *linkCache) invalidate(key string, cmd fsm.Command) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.results.Delete(chat.UserID(key)) // linking disables the identity's own account
	switch cmd := cmd.(type) {
	case user.SetApproval:
		c.results.Delete(cmd.Approval.Identity)
	case user.LinkIdentity:
		c.results.Delete(cmd.Identity)
	case user.UnlinkIdentity:
		c.results.Delete(cmd.Identity)
	}
}

// mayBeIdentity reports whether a user ID can belong to a provider with single sign-on. No other ID costs a lookup.
func (s *Access) mayBeIdentity(u chat.UserID) bool {
	hasPrefix := func(prefix string) bool { return strings.HasPrefix(string(u), prefix) }
	return slices.ContainsFunc(s.deps.SSOIssuers, hasPrefix) && chat.ValidUserID(string(u))
}

// Resolve returns the accounts of those user IDs that are linked identities. If a lookup fails, it returns [chat.Unavailable] together
// with the accounts that it has found. It returns [chat.Forbidden] with all accounts if an administrator has merely typed one of the
// identities, because a typing error must not give that account what is meant for someone else.
func (s *Access) Resolve(ctx context.Context, ids ...chat.UserID) (map[chat.UserID]chat.UserID, error) {
	ids = slices.DeleteFunc(slices.Clone(ids), func(u chat.UserID) bool { return !s.mayBeIdentity(u) })
	if len(ids) == 0 {
		return nil, nil //nolint:nilnil // an empty map
	}
	slices.Sort(ids)
	var mu sync.Mutex // guards accounts and unproven
	var unproven error
	accounts := map[chat.UserID]chat.UserID{}
	lookups, ctx := contain.WithContext(ctx)
	lookups.SetLimit(lookupsInFlight)
	for _, identity := range slices.Compact(ids) {
		lookups.Go(func() error {
			if ctx.Err() != nil { // after one failure, the rest must not wait for their timeouts
				return errLinkUnknown
			}
			began := s.deps.Now()
			switch account, err := s.findLink(ctx, identity); {
			case err != nil:
				return err
			case account.User == identity:
				s.links.put(identity, "", began.Add(unlinkedLife))
			default:
				s.links.put(identity, account.User, began.Add(linkedLife))
				mu.Lock()
				defer mu.Unlock()
				accounts[identity] = account.User
				if identity == typedIdentity(&account) {
					unproven = errOnlyApproved(chat.Forbidden, identity, account.User)
				}
			}
			return nil
		})
	}
	err := lookups.Wait()
	return accounts, cmp.Or(err, unproven)
}

// ResolveCached is like [Access.Resolve] for messages and reads, which must be fast and must not fail because another Raft group is
// unavailable. It may miss a link for [unlinkedLife], and takes an ID that it cannot look up as not linked.
func (s *Access) ResolveCached(ctx context.Context, ids ...chat.UserID) map[chat.UserID]chat.UserID {
	accounts, missing := s.cachedLinks(ids)
	if len(missing) == 0 {
		return accounts
	}
	found, err := s.Resolve(ctx, missing...)
	if err != nil && ctx.Err() == nil {
		_, failed := s.cachedLinks(missing)
		for _, u := range failed {
			s.links.put(u, "", s.deps.Now().Add(unknownLife))
		}
	}
	maps.Copy(found, accounts)
	return found
}

// NeedsLookup reports whether [Access.ResolveCached] would wait for the network.
func (s *Access) NeedsLookup(ids ...chat.UserID) bool {
	_, missing := s.cachedLinks(ids)
	return len(missing) > 0
}

func (s *Access) cachedLinks(ids []chat.UserID) (accounts map[chat.UserID]chat.UserID, missing []chat.UserID) {
	for _, u := range ids {
		if !s.mayBeIdentity(u) {
			continue
		}
		switch account, ok := s.links.get(u, s.deps.Now()); {
		case !ok:
			missing = append(missing, u)
		case account == "":
		case accounts == nil:
			accounts = map[chat.UserID]chat.UserID{u: account}
		default:
			accounts[u] = account
		}
	}
	return accounts, missing
}

// RejectIdentities returns [chat.Conflict] and names the account if one of the IDs is a linked identity. It is for operations that must
// not guess whether the caller means the person or their second account.
func (s *Access) RejectIdentities(ctx context.Context, ids ...chat.UserID) error {
	accounts, err := s.Resolve(ctx, ids...)
	if chat.CodeOf(err) == chat.Forbidden {
		return err
	}
	for _, identity := range ids {
		if account := accounts[identity]; account != "" {
			return errNamesIdentity(identity, account)
		}
	}
	return err
}

// RejectIdentity is like [Access.RejectIdentities] for a change of one account. It also finds the identities of a provider that has been
// removed from the configuration, because an offboarding script may still use them.
func (s *Access) RejectIdentity(ctx context.Context, u chat.UserID) error {
	if !s.mayBeIdentity(u) && (len(s.deps.Issuers) == 0 || user.ProviderPrefix(u) == "") {
		return nil
	}
	switch account, err := s.findLink(ctx, u); {
	case err != nil || account.User == u:
		return err
	case account.Approval.Identity == u:
		return errOnlyApproved(chat.Conflict, u, account.User)
	default:
		return errNamesIdentity(u, account.User)
	}
}

func errOnlyApproved(code chat.Code, identity, account chat.UserID) error {
	return chat.E(opLink, code, fmt.Sprintf("%s is approved for the account %s, but has not signed in yet; name that account if it is the same person, "+
		"and otherwise run chatnode user unlink-sso %[2]s", identity, account), nil)
}

func errNamesIdentity(identity, account chat.UserID) error {
	return chat.E(opLink, chat.Conflict, fmt.Sprintf("%s signs in to the account %s; name that account instead", identity, account), nil)
}

// followToken makes a user's token that was signed with the auth secret for a linked identity act as the account, like a provider's token.
// The account's row must then confirm the link, so a cached result grants nothing. The rights of operators come from the token alone.
func (s *Access) followToken(p auth.Principal) auth.Principal {
	signedByApplication := p.Secret && p.Epoch == 0
	isOperator := p.Admin || p.Roles != 0
	if !signedByApplication || isOperator || p.Identity != "" {
		return p
	}
	if account := s.ResolveCached(context.Background(), p.User)[p.User]; account != "" {
		p.Identity, p.User = p.User, account
	}
	return p
}

// errTokenOfIdentity rejects a token that [Access.followToken] has followed.
func errTokenOfIdentity(p auth.Principal) error {
	return chat.E("authenticate", chat.Unauthenticated, fmt.Sprintf(
		"%s stands for the account %s, which is disabled, has a second factor or does not sign in that way; sign the token for that account",
		p.Identity, p.User), nil)
}
