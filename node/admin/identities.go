package admin

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/writes"
	"github.com/chatnode/chatnode/wire/imports"
)

// This file handles admin requests that name a person by their linked SSO identity. Reads follow the link. Changes of an account are
// rejected by [admin.onUser], because a script that deletes the identity's second account must not delete the person.

// queriedAccount returns the account that the query parameter `user` stands for.
func (a *admin) queriedAccount(r *http.Request) (chat.UserID, error) {
	u := chat.UserID(r.URL.Query().Get("user"))
	accounts, err := a.Accounts.Resolve(r.Context(), u)
	if chat.CodeOf(err) == chat.Forbidden { // the identity has not signed in yet, which matters only to changes
		err = nil
	}
	return cmp.Or(accounts[u], u), err
}

// addLinkedAccount puts the account first in the results of a search for its identity, which may otherwise show only the disabled second
// account, as if the person were locked out.
func (a *admin) addLinkedAccount(ctx context.Context, found []UserAnswer, text chat.UserID) ([]UserAnswer, error) {
	accounts, err := a.Accounts.Resolve(ctx, text)
	isListed := slices.ContainsFunc(found, func(u UserAnswer) bool { return u.User == accounts[text] })
	if len(accounts) == 0 {
		return found, err
	}
	if isListed {
		return found, nil
	}
	known, err := a.Accounts.Known(ctx, accounts[text])
	linked := answerOf(&known.Account)
	linked.SSO = linked.Kind == "token"
	return slices.Insert(found, 0, linked), err
}

// rejectIdentity returns an error if a request to change an account names a linked identity, or may do so. Only disabling proceeds while
// the link cannot be read, because an outage of another Raft group must not keep a user in. The caller then returns `unconfirmed` instead
// of success, because the person may sign in to another account.
func (a *admin) rejectIdentity(ctx context.Context, u chat.UserID, disables bool) (unconfirmed, err error) {
	err = a.Accounts.RejectIdentity(ctx, u)
	if disables && chat.CodeOf(err) == chat.Unavailable {
		return chat.E("user", chat.Unavailable,
			fmt.Sprintf("%s is disabled, but whether that person signs in to another account cannot be looked up right now; repeat the request", u), err), nil
	}
	return nil, err
}

// checkErasedAccount follows the erasure of u. It returns an error if u was the identity of a deleted account that still has its messages.
func (a *admin) checkErasedAccount(r *http.Request, u chat.UserID) error {
	deleted, err := a.Accounts.DeletedAccountOf(r.Context(), u)
	if err != nil || !deleted.Exists || deleted.Erasure != 0 {
		return err
	}
	return chat.E("user", chat.Conflict,
		fmt.Sprintf("%s is being erased, but that person signed in to the deleted account %s; erase that account too", u, deleted.User), nil)
}

// resolveUserGroupChange replaces the linked identities that a change adds with their accounts. A removal applies to the ID as it is, which
// may be a second account, so the returned function checks afterwards that the person is not still a member.
func (a *admin) resolveUserGroupChange(r *http.Request, req *chat.UserGroupChange) (check func(members []chat.UserID) error, err error) {
	var links writes.Links
	if max(len(req.Add), len(req.Remove)) <= chat.UserGroupChangesMax { // a longer list is rejected anyway
		links, err = a.Accounts.Resolve(r.Context(), slices.Concat(req.Add, req.Remove)...)
	}
	req.Add = links.Accounts(req.Add)
	return func(members []chat.UserID) error {
		for _, u := range req.Remove {
			if account := links[u]; slices.Contains(members, account) && !slices.Contains(req.Add, account) {
				return writes.ErrOnlySecondAccount(u, account)
			}
		}
		return nil
	}, err
}

// usersOf returns the users to whom a batch attributes something. An import must name their accounts itself, because its later batches and
// runs refer to the same IDs.
func usersOf(b *imports.Batch) (all []chat.UserID) {
	for i := range b.Entries {
		e := &b.Entries[i]
		all = append(append(all, e.Sender), e.Mentions...)
		for _, m := range e.Members {
			if m.Role != "" && m.Role != chat.NoRole.String() {
				all = append(all, m.User)
			}
		}
	}
	return all
}

// auditedAccounts returns the accounts of the linked identities in a request's target, so that its audit record can be found by either name.
func (a *admin) auditedAccounts(r *http.Request, fields map[string]any) (accounts []chat.UserID) {
	added, _ := fields["add"].([]any)
	var ids []chat.UserID
	for _, value := range append(added[:min(len(added), chat.UserGroupChangesMax)], fields["user"]) {
		if u, ok := value.(string); ok {
			ids = append(ids, chat.UserID(u))
		}
	}
	if len(ids) == 0 {
		return nil
	}
	links, _ := a.Accounts.Resolve(r.Context(), ids...) // the handler decides what a failure means
	for _, u := range ids {
		if links[u] != "" {
			accounts = append(accounts, links[u])
		}
	}
	return accounts
}
