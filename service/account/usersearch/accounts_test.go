package usersearch

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
)

func (o *office) page(q AccountsQuery) (page AccountsPage, next AccountsQuery) {
	req, _ := q.Request()
	b, err := o.Answer(nil, view{o.log.Store, o.log.Index}, testGroup, req)
	if err == nil {
		page, err = q.Decode(b)
	}
	if err != nil {
		o.Fatal(err)
	}
	return q.Merge(page)
}

// list returns the IDs on all pages.
func (o *office) list(q AccountsQuery) (all []string) {
	for page := (AccountsPage{More: true}); page.More; {
		page, q = o.page(q)
		for _, a := range page.Accounts {
			all = append(all, string(a.User))
		}
	}
	return all
}

func TestWhatAnAdministratorFinds(t *testing.T) {
	o := newOffice(t)
	for u, name := range map[chat.UserID]string{"jo": "Zoë O’Brien", "anna": "Johanna Müller", "gone": "Jo Gone", "staff:8f2c": "山田 太郎"} {
		o.name(u, name)
	}
	o.apply(user.Register{User: "deploy-bot", Flags: user.Bot})
	o.apply(user.SetIdentity{User: "staff:8f2c", Identity: user.Identity{Known: true, Address: "T.Yamada@example.org"}})
	o.apply(user.SetHandle{User: "jo", Handle: "zoe@example.net"})
	o.apply(user.SetSetting{User: "jo", Name: user.FindableSetting, Value: []byte(`"nobody"`)})
	o.apply(user.ChangeAccount{User: "jo", Mask: user.Admin, Flags: user.Admin})
	o.apply(user.ChangeAccount{User: "anna", Mask: user.Disabled, Flags: user.Disabled})
	o.apply(user.DeleteUser{User: "gone"})
	for q, want := range map[AccountsQuery]string{
		{}: "anna deploy-bot gone jo staff:8f2c", {Text: "jo"}: "jo anna", {Text: "MULLER joh"}: "anna", {Text: "o'brien"}: "jo",
		{Text: "ploy"}: "deploy-bot", {Text: "太郎"}: "staff:8f2c", {Text: "staff:8f"}: "staff:8f2c", {Text: "%"}: "",
		{Text: "yamada"}: "", {Text: "yamada", Addresses: true}: "staff:8f2c", {Text: "@example.", Addresses: true}: "jo staff:8f2c",
		{Filter: Active}: "deploy-bot jo staff:8f2c", {Filter: Disabled}: "anna", {Filter: Deleted}: "gone", {Filter: Admins}: "jo",
		{Filter: Bots}: "deploy-bot", {Text: "jo", Filter: Disabled}: "anna",
	} {
		q.Limit = 1
		if got := strings.Join(o.list(q), " "); got != want {
			t.Errorf("%+v finds %q, want %q", q, got, want)
		}
	}
	if page, _ := o.page(AccountsQuery{Text: "jo", Limit: 1}); page.Total != 5 || page.Accounts[0].Address != "" {
		t.Errorf("an operator gets %+v, want 5 accounts in total and no address", page)
	}
}

// TestAccountPagesFollowChanges compares all pages with a plain map, before and after the index is merged.
func TestAccountPagesFollowChanges(t *testing.T) {
	o, r, names := newOffice(t), rand.New(rand.NewPCG(1, 2)), map[string]string{}
	for range 12 {
		for range 64 {
			u := fmt.Sprint("u", r.IntN(400))
			names[u] = []string{"Lind", "Berg"}[r.IntN(2)]
			o.name(chat.UserID(u), names[u])
		}
		o.merge()
		var want []string
		for u, name := range names {
			if name == "Lind" {
				want = append(want, u)
			}
		}
		slices.Sort(want)
		if got := o.list(AccountsQuery{Text: "lind", Limit: 1 + r.IntN(20)}); !slices.Equal(got, want) {
			t.Fatalf("the pages have %v, want %v", got, want)
		}
	}
}
