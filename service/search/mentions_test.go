package search_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/service/search"
)

// TestMentions reads what mentions a user, page by page: without what was erased or deleted.
func TestMentions(t *testing.T) {
	r := newReplica(t)
	id := func() chat.ClientID {
		r.ids++
		return fsmtest.ID(r.ms, r.ids)
	}
	for _, c := range []chat.ConvID{"a", "b", "c"} {
		r.apply(fsmtest.Group(c, "ann", id(), chat.Change{User: "bob", Role: chat.Writer}))
	}
	for i := range 5 {
		r.ms++
		m := fsmtest.Send([]chat.ConvID{"a", "b", "c"}[i%3], "ann", id(), fmt.Sprint("@bob ", i))
		m.Mentions = []chat.UserID{"bob"}
		r.apply(m)
	}
	r.apply(conv.Act{Conv: "a", Sender: "ann", Device: "phone", ClientID: id(), Type: chat.Redact, Target: 2})
	r.apply(conv.Delete{Conv: "c", Actor: "ann", Device: "phone", ClientID: id()})
	v, err := r.state.View()
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	var got []string
	for q := (search.Query{Mentions: true, User: "bob", Limit: 2}); ; {
		f, err := r.index.Find(v, group, q)
		if err != nil {
			t.Fatal(err)
		}
		for _, h := range f.Hits {
			got = append(got, h.Text)
		}
		if q.Behind = f.Next; q.Behind == (search.Place{}) {
			break
		}
	}
	if want := []string{"@bob 4", "@bob 3", "@bob 1"}; !slices.Equal(got, want) {
		t.Errorf("bob is mentioned in %q, want %q", got, want)
	}
}
