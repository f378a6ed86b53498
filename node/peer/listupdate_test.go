package peer

import (
	"reflect"
	"testing"

	"github.com/chatnode/chatnode/service/fanout"
)

// The first seed is the encoding of feature level 9, which nodes of different releases exchange.
func FuzzReadUpdate(f *testing.F) {
	const golden = "\x03ann\x0b\x05\xac\x02\x07\x09rows"
	want := &fanout.Update{Interest: 11, After: 5, Index: 300, SlotSum: 7, Base: 9, Response: []byte("rows")}
	if user, got, err := readUpdate([]byte(golden)); err != nil || user != "ann" || !reflect.DeepEqual(got, want) {
		f.Errorf("decoded %+v for %q: %v", got, user, err)
	}
	f.Add([]byte(golden))
	f.Add([]byte(golden[:7]))
	f.Fuzz(func(t *testing.T, body []byte) {
		user, u, err := readUpdate(body)
		if err != nil {
			return
		}
		sameUser, same, err := readUpdate(append(appendUpdateHead(nil, user, u), u.Response...))
		if err != nil || sameUser != user || !reflect.DeepEqual(same, u) {
			t.Errorf("%+v became %+v: %v", u, same, err)
		}
	})
}
