package search_test

import (
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/content/searchquery"
	"github.com/chatnode/chatnode/service/search"
)

func withOperators(t *testing.T, user chat.UserID, text string) search.Query {
	t.Helper()
	terms, err := searchquery.Parse(text, searchquery.Options{Zone: time.UTC, Prefix: true, Self: user, Languages: "en,ar"})
	if err != nil {
		t.Fatal(err)
	}
	return search.Query{Terms: terms, User: user, Limit: 2}
}

func TestOperators(t *testing.T) {
	r := newReplica(t)
	do := func(c fsm.Command) { r.write(1, func(int) fsm.Command { return c }) }
	setBob := func(role chat.Role) {
		do(conv.ChangeMembers{Conv: "tea", Actor: "ann", Device: "phone", ClientID: r.id(), Changes: []chat.Change{{User: "bob", Role: role}}})
	}
	do(fsmtest.Group("tea", "ann", r.id()))
	do(fsmtest.Group("other", "ann", r.id()))
	do(retitle("tea", r.id(), "Tea time"))
	setBob(chat.Writer)
	file := fsmtest.Send("tea", "bob", r.id(), "two cities")
	file.Attachments = []chat.Attachment{{Name: "map.pdf", Reference: "x"}}
	do(file)
	setBob(chat.NoRole)
	do(retitle("tea", r.id(), "Secret"))
	do(fsmtest.Send("tea", "ann", r.id(), "a city: https://example.org والكتاب"))
	do(fsmtest.Send("other", "ann", r.id(), "the city"))
	r.write(17_000, func(int) fsm.Command { return fsmtest.Send("tea", "ann", r.id(), "filler") }) // more than one request reads

	for _, index := range []string{"lagging", "current"} {
		for user, queries := range map[chat.UserID]map[string]int{
			"ann": {"cities": 3, `"cities"`: 1, "city in:secret": 2, "city from:me -in:other": 1, "has:file": 1, "has:link": 1, "in:tea -filler": 2},
			"bob": {`in:"Tea time"`: 0, "in:secret": 0, "-in:secret": 0, "in:other": 0, "in:missing": 0, "has:link": 0},
		} {
			for text, want := range queries {
				if got := r.find(withOperators(t, user, text)); len(got) != want {
					t.Errorf("with a %s index, %s finds %v for %s, want %d hits", index, user, got, text, want)
				}
			}
		}
		r.follow()
	}

	v, err := r.state.View()
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	for _, text := range []string{"cities -two in:tea", "has:link", "كتاب"} {
		if f, err := r.index.Find(v, group, withOperators(t, "ann", text)); err != nil || len(f.Hits) != 1 {
			t.Errorf("%s does not use the index to skip messages: %+v, %v", text, f, err)
		}
	}
}
