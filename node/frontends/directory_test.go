package frontends

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/shard"
)

func one(id shard.NodeID, zone string, load float64) Frontend {
	return Frontend{ID: id, Client: string(id) + ":1", URL: "ws://" + string(id) + ":1/v1/ws", Zone: zone, Load: load}
}

func names(all []Frontend) (ids []shard.NodeID) {
	for _, f := range all {
		ids = append(ids, f.ID)
	}
	return ids
}

// TestReportsEnd: with their stream, and when none comes any more.
func TestReportsEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := New()
		a, b := one("a", "", 0), one("b", "", 0)
		d.Report(1, b.Encode())
		d.Report(2, a.Encode())
		a.Load = 0.5
		d.Report(3, a.Encode()) // it has come back before its old stream was missed
		if got := d.List(); !cmp.Equal(names(got), []shard.NodeID{"a", "b"}) || got[0].Load != 0.5 {
			t.Errorf("listed %+v", got)
		}
		d.Report(2, nil)
		d.Report(1, []byte(`{"id":"not a name"}`))
		if got := names(d.List()); !cmp.Equal(got, []shard.NodeID{"a"}) {
			t.Errorf("after the end of b: %v", got)
		}
		time.Sleep(life)
		if got := d.List(); len(got) != 0 {
			t.Errorf("after a silence: %v", got)
		}
	})
}

func FuzzDecode(f *testing.F) {
	a := one("a", "z", 1)
	f.Add(a.Encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		if got, ok := Decode(b); ok {
			if again, ok := Decode(got.Encode()); !ok || !reflect.DeepEqual(again, got) {
				t.Errorf("%+v becomes %+v", got, again)
			}
		}
	})
}

// TestChoosesNearAndIdle: those of the zone come first, busy ones rarely, draining ones never.
func TestChoosesNearAndIdle(t *testing.T) {
	all := []Frontend{one("near", "a", 0.9), one("far", "b", 0.1), one("leaves", "a", 0)}
	all[2].Draining = true
	for range 100 {
		if got := names(Choose(all, "a")); !cmp.Equal(got, []shard.NodeID{"near", "far"}) {
			t.Fatalf("chose %v", got)
		}
	}
	many := []Frontend{one("busy", "", 1)}
	for i := range 9 {
		many = append(many, one(shard.NodeID(fmt.Sprint("f", i)), "", 0.1))
	}
	first := 0
	for range 1000 {
		got := Choose(many, "")
		if len(got) != answersMax {
			t.Fatalf("chose %d", len(got))
		}
		if got[0].ID == "busy" {
			first++
		}
	}
	if first > 50 { // one in a hundred is drawn twice
		t.Errorf("the busy one came first %d times of 1000", first)
	}
}

func TestRoute(t *testing.T) {
	w := httptest.NewRecorder()
	Handler(func(context.Context) []Frontend { return []Frontend{one("a", "z", 0.25)} }).ServeHTTP(w, httptest.NewRequest("GET", Path+"?zone=z", nil))
	var got Answer
	if err := json.Unmarshal(w.Body.Bytes(), &got); err != nil {
		t.Fatal(err)
	}
	if want := (Answer{Frontends: []Choice{{"a", "ws://a:1/v1/ws", "z", 0.25}}, TTLMS: 30000}); !cmp.Equal(got, want) {
		t.Error(cmp.Diff(want, got))
	}
}
