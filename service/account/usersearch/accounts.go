package usersearch

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/content/textindex"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

// AccountsMax is the maximum number of accounts in one page. A page of the longest names and addresses fits into one message between nodes.
const AccountsMax = 200

const accountTextBytesMax = 1024 // a longer display name or email address is truncated in the results

// Filter restricts a list of accounts to one type or status.
type Filter uint8

// The filters of a list of accounts.
const (
	All    Filter = iota
	Active        // neither disabled nor deleted
	Disabled
	Deleted
	Admins // full administrators and operators
	Bots
	Guests
	Unlinked // approved for single sign-on, but not linked yet
)

// Filters returns the names of the filters, in the order of the constants.
func Filters() []string {
	return []string{"all", "active", "disabled", "deleted", "admins", "bots", "guests", "unlinked"}
}

// needle returns the substring that an entry's text contains if the account passes the filter. Filters therefore use the index too.
func (f Filter) needle() string { return "\x03" + string(rune('a'+f)) + "\x03" }

func filtersOf(a *user.Account) (needles string) {
	flags := a.Flags
	for f, passes := range []bool{
		Active: flags&(user.Disabled|user.Deleted) == 0, Disabled: flags&user.Disabled != 0, Deleted: flags&user.Deleted != 0,
		Admins: flags&(user.Admin|user.Roles) != 0, Bots: flags&user.Bot != 0, Guests: flags&user.Guest != 0,
		Unlinked: flags&user.Deleted == 0 && a.Approved().Exists(),
	} {
		if passes {
			needles += Filter(f).needle()
		}
	}
	return needles
}

// AccountsQuery asks a Raft group for a page of its accounts, for administrators. It ignores the users' visibility settings. The accounts
// are sorted by user ID, except that the account whose ID equals Text is the first result of the first page.
type AccountsQuery struct {
	Text      string // each word must occur in the user ID, the display name or an email address
	Filter    Filter
	Addresses bool // match and return email addresses
	Limit     int  // at most [AccountsMax]

	Continues bool        // this is not the first page
	After     chat.UserID // only accounts with a higher ID
}

func (q *AccountsQuery) walk(c *flat.Codec) {
	flat.Str(c, &q.Text, utf8.UTFMax*TextRunesMax)
	flat.Byte(c, &q.Filter)
	c.Flags(&q.Addresses, &q.Continues)
	flat.Count(c, &q.Limit, AccountsMax)
	flat.Str8(c, &q.After)
}

// Account is a user as administrators see them.
type Account struct {
	User    chat.UserID
	Name    string
	Address string // the email address from an identity provider, or else one that the user entered
	State
}

// State is the part of an account that only administrators see.
type State struct {
	CreatedMS   int64
	Flags       user.Flags
	Erasure     user.Erasure
	HasPassword bool
	TwoFactor   bool
	Linked      bool // to an identity provider
	AwaitsSSO   bool // it has an approval for a link
}

// StateOf returns the state of an account.
func StateOf(a *user.Account) State {
	return State{
		CreatedMS: a.CreatedMS, Flags: a.Flags, Erasure: a.Erasure, HasPassword: a.Password != "", TwoFactor: a.TwoFactor, Linked: a.Linked.Identity != "",
		AwaitsSSO: a.Flags&user.Deleted == 0 && a.Approval.Exists(),
	}
}

// AccountsPage is the response to an [AccountsQuery].
type AccountsPage struct {
	Accounts []Account
	More     bool
	Total    int // the number of all accounts, whether they match or not
}

func (p *AccountsPage) walk(c *flat.Codec) {
	for i := range flat.List(c, &p.Accounts, AccountsMax) {
		a := &p.Accounts[i]
		flat.Str8(c, &a.User)
		flat.Str(c, &a.Name, accountTextBytesMax)
		flat.Str(c, &a.Address, accountTextBytesMax)
		flat.Uint(c, &a.CreatedMS)
		flat.Byte(c, &a.Flags)
		flat.Byte(c, &a.Erasure)
		c.Flags(&a.HasPassword, &a.TwoFactor, &a.Linked, &a.AwaitsSSO)
	}
	c.Flags(&p.More)
	flat.Count(c, &p.Total, math.MaxInt32)
}

// Request encodes the query.
func (q AccountsQuery) Request() ([]byte, error) {
	h := fsm.ReadHeader{Kind: fsm.QueryAccounts, Level: wire.Linearizable}
	b, err := h.Append(nil)
	return flat.Encode(b, q.walk), err
}

// Decode decodes the response.
func (AccountsQuery) Decode(b []byte) (page AccountsPage, err error) {
	if !flat.Decode(b, page.walk) {
		return page, chat.E("list users", chat.Corrupt, "cannot decode the list of accounts from another node", nil)
	}
	return page, nil
}

// Merge combines responses to the query into one page. If that page has More set, `next` is the query for the following page.
func (q AccountsQuery) Merge(parts ...AccountsPage) (page AccountsPage, next AccountsQuery) {
	for _, part := range parts {
		page.Accounts, page.More, page.Total = append(page.Accounts, part.Accounts...), page.More || part.More, page.Total+part.Total
	}
	position := func(a Account) chat.UserID {
		if a.User == q.exact() {
			return ""
		}
		return a.User
	}
	slices.SortFunc(page.Accounts, func(a, b Account) int { return cmp.Compare(position(a), position(b)) })
	if len(page.Accounts) > q.Limit {
		page.Accounts, page.More = page.Accounts[:q.Limit], true
	}
	if n := len(page.Accounts); n > 0 {
		q.Continues, q.After = true, position(page.Accounts[n-1])
	}
	return page, q
}

func (q *AccountsQuery) exact() chat.UserID { return chat.UserID(strings.TrimSpace(q.Text)) }

// needles returns the substrings that the text of a matching entry contains.
func (q *AccountsQuery) needles() (needles []string) {
	for word := range strings.FieldsSeq(q.Text) {
		if parts := textindex.Needles(word); len(parts) > 0 && !strings.ContainsAny(word, "@:") {
			needles = append(needles, parts...)
		} else { // an email address, a prefixed user ID or punctuation matches only as it is written
			needles = append(needles, identifier(word))
		}
	}
	if q.Filter != All {
		needles = append(needles, q.Filter.needle())
	}
	return needles
}

// accountEntryOf builds a user's entry in the administrators' index. Its text has the email addresses last, after wordsEnd. All entries
// have the same `order`, so they are sorted by user ID.
func accountEntryOf(l *user.Listing) *entry {
	name := displayName(l)
	e := &entry{
		Person: Person{User: l.User, Name: truncate(name)}, key: fsm.KeyOfUser(l.User),
		state: StateOf(&l.Account),
	}
	e.text = filtersOf(&l.Account) + nameWords(name) + textindex.Words(string(l.User)) + idMark + identifier(string(l.User))
	e.wordsEnd = len(e.text)
	for _, address := range append([]string{l.Address}, l.Handles...) {
		if address != "" && l.Flags&user.Deleted == 0 {
			e.Address = cmp.Or(e.Address, truncate(address))
			e.text += textindex.Words(address) + idMark + identifier(address)
		}
	}
	return e
}

func truncate(text string) string {
	return strings.ToValidUTF8(text[:min(len(text), accountTextBytesMax)], "")
}

// listAccounts executes a query on the administrators' index.
func (x *index) listAccounts(q *AccountsQuery) AccountsPage {
	needles, exact := q.needles(), x.entries.Get(fsm.KeyOfUser(q.exact()))
	matches := func(e *entry) bool {
		if q.Addresses {
			return textindex.ContainsAll(e.text, needles)
		}
		return textindex.ContainsAll(e.text[:e.wordsEnd], needles)
	}
	entries := x.entries.Find(textindex.Search[entry]{
		Needles: needles, Matches: func(e *entry) bool { return e != exact && matches(e) }, After: &entry{Person: Person{User: q.After}}, Limit: q.Limit + 1,
	})
	if exact != nil && !q.Continues && matches(exact) {
		entries = append(entries, exact)
	}
	found := AccountsPage{Total: x.entries.Len(), Accounts: make([]Account, len(entries))}
	for i, e := range entries {
		found.Accounts[i] = Account{User: e.User, Name: e.Name, State: e.state}
		if q.Addresses {
			found.Accounts[i].Address = e.Address
		}
	}
	page, _ := q.Merge(found)
	return page
}
