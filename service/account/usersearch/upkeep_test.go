package usersearch

import (
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
)

func TestSearchAfterChangesReadsNoRows(t *testing.T) {
	for name, first := range map[string]func(*office){"a start": func(*office) {}, "a snapshot": func(o *office) { o.log.Machine.Reset() }} {
		synctest.Test(t, func(t *testing.T) {
			o := newOffice(t)
			var mu sync.Mutex // guards visible
			var visible view
			commit := func() {
				mu.Lock()
				visible = view{o.log.Store.(*fsmtest.Store).Clone(), o.log.Index}
				mu.Unlock()
				time.Sleep(time.Second)
			}
			for i := range 1000 {
				o.name(chat.UserID(fmt.Sprint("u", i)), "Before")
			}
			commit()
			go o.Run(t.Context(), func(shard.GroupID) (View, error) {
				mu.Lock()
				defer mu.Unlock()
				return visible, nil
			})
			first(o)
			commit()
			o.find(Query{Limit: 1})
			for i := range 200 {
				o.name(chat.UserID(fmt.Sprint("u", i)), fmt.Sprint("After", i))
			}
			time.Sleep(50 * time.Millisecond) // the changes were reported, but are not visible yet
			commit()
			rows := 0
			found := o.findAt(view{fsmtest.Counting{Reader: o.log.Store, Rows: &rows}, o.log.Index}, Query{Text: "after199", Limit: 5})
			g := o.groups[testGroup].people
			g.searching.Lock()
			defer g.searching.Unlock()
			if ids(found) != "u199" || rows != 0 || g.index.entries.MergeDue() {
				t.Errorf("after %s, a search finds %q and reads %d rows; a merge is due: %v", name, ids(found), rows, g.index.entries.MergeDue())
			}
		})
	}
}

func TestNamesakesFollowChanges(t *testing.T) {
	o := newOffice(t)
	check := func(name string, u chat.UserID, want bool) {
		t.Helper()
		q := NamesakesQuery{Name: HashName(name)}
		req, _ := q.Request()
		b, errAnswer := o.Answer(nil, view{o.log.Store, o.log.Index}, testGroup, req)
		if n, err := q.Decode(b); errAnswer != nil || err != nil || n.HasOtherThan(u) != want {
			t.Errorf("someone other than %s is called %q: %v (%v, %v), want %v", u, name, !want, errAnswer, err, want)
		}
	}
	o.name("ann", "Ann Smith")
	check("Ann Smith", "ann", false)
	check("ann smíth", "eve", true)
	o.name("eve", "ANN SMITH")
	check("Ann Smith", "ann", true)
	o.name("ann", "")
	check("Ann Smith", "eve", false)
	check("Ann", "eve", true)
	o.apply(user.DeleteUser{User: "eve"})
	check("Ann Smith", "ann", false)
}
