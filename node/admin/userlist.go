package admin

import (
	"context"
	"encoding/base64"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/service/account/usersearch"
	"github.com/chatnode/chatnode/service/channels"
)

const (
	opListUsers = "list users"

	pageUsual = 50 // the default number of users or SCIM groups in a page

	// userCursorPrefix begins a decoded page cursor, so that the cursor is not empty even if it contains no user ID.
	userCursorPrefix = "u"
)

// wantsUserPage reports whether a request for the list of users has a parameter of the paged form.
func wantsUserPage(params url.Values) bool {
	return slices.ContainsFunc([]string{"q", "filter", "limit", "page"}, params.Has)
}

// userPage returns one page of the accounts that match a search. Operator roles neither see nor match email addresses.
func (a *admin) userPage(r *http.Request) (any, error) {
	q, err := accountsQueryOf(r)
	if err != nil {
		return nil, err
	}
	caller := callerOf(r)
	q.Addresses = caller.Admin || caller.IsApp()
	page, next, err := a.Accounts.SearchAccounts(r.Context(), q)
	if err != nil {
		return nil, err
	}
	answer := UsersAnswer{Users: make([]UserAnswer, len(page.Accounts)), Total: &page.Total}
	for i, found := range page.Accounts {
		u := describeUser(found.User, found.State)
		u.Name, u.Email, u.SSO = found.Name, found.Address, u.Kind == "token" && (found.Linked || a.UsesSSO(found.User))
		u.AwaitsSSO = u.AwaitsSSO || q.Filter == usersearch.Unlinked
		answer.Users[i] = u
	}
	if !q.Continues && !r.URL.Query().Has("filter") && len(answer.Users) < q.Limit {
		if answer.Users, err = a.addLinkedAccount(r.Context(), answer.Users, chat.UserID(q.Text)); err != nil {
			return nil, err
		}
	}
	if q.Filter == usersearch.Guests && q.Addresses && len(answer.Users) > 0 {
		if err := a.addConversations(r.Context(), answer.Users); err != nil {
			return nil, err
		}
	}
	if page.More {
		answer.Next = base64.RawURLEncoding.EncodeToString([]byte(userCursorPrefix + next.After))
	}
	return answer, nil
}

// addConversations sets [UserAnswer.Conversations] and its subsets, which can take one read per user and Raft group.
func (a *admin) addConversations(ctx context.Context, users []UserAnswer) error {
	const concurrentMax = 16
	defaults, err := channels.Defaults(ctx, a.Router)
	if err != nil {
		return err
	}
	all, ctx := contain.WithContext(ctx)
	all.SetLimit(concurrentMax)
	for i := range users {
		all.Go(func() error {
			u := &users[i]
			roles, err := a.Accounts.ConversationRoles(ctx, u.User)
			u.Conversations = slices.Sorted(maps.Keys(roles))
			for _, id := range u.Conversations {
				if roles[id] >= chat.Admin {
					u.Manages = append(u.Manages, id)
				}
				if slices.Contains(defaults, id) {
					u.DefaultChannels = append(u.DefaultChannels, id)
				}
			}
			return err
		})
	}
	return all.Wait()
}

func accountsQueryOf(r *http.Request) (q usersearch.AccountsQuery, err error) {
	params := r.URL.Query()
	if q.Text, q.Limit, err = searchOf(r, usersearch.AccountsMax); err != nil {
		return q, err
	}
	if name := params.Get("filter"); name != "" {
		at := slices.Index(usersearch.Filters(), name)
		if at < 0 {
			return q, chat.E(opListUsers, chat.Invalid, "filter must be one of "+strings.Join(usersearch.Filters(), ", "), nil)
		}
		q.Filter = usersearch.Filter(at)
	}
	if cursor := params.Get("page"); cursor != "" {
		decoded, err := base64.RawURLEncoding.DecodeString(cursor)
		after, ok := strings.CutPrefix(string(decoded), userCursorPrefix)
		if err != nil || !ok || after != "" && !chat.ValidUserID(after) {
			return q, errPage()
		}
		q.Continues, q.After = true, chat.UserID(after)
	}
	return q, nil
}

// searchOf returns the parameters q and limit of a request for a page.
func searchOf(r *http.Request, limitMax int64) (text string, limit int, err error) {
	text = r.URL.Query().Get("q")
	if !utf8.ValidString(text) || utf8.RuneCountInString(text) > usersearch.TextRunesMax {
		return "", 0, chat.E("search", chat.Invalid, fmt.Sprintf("q must be UTF-8 text of at most %d characters", usersearch.TextRunesMax), nil)
	}
	n, err := number(r, "limit", pageUsual)
	if err != nil || n < 1 || n > limitMax {
		return "", 0, chat.E("search", chat.Invalid, fmt.Sprintf("limit must be between 1 and %d", limitMax), err)
	}
	return text, int(n), nil
}

func errPage() error {
	return chat.E("search", chat.Invalid, "page must be the value of next in the previous response", nil)
}
