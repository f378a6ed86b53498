package wire_test

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/wire"
)

// Votes are public, so a request for secret ones must fail. Other unknown fields are ignored as before.
func TestAnonymousPollsAreRejected(t *testing.T) {
	for fields, rejected := range map[string]bool{
		`"poll":{"options":["a","b"],"anonymous":true}`:    true,
		`"poll":{"is_anonymous":true,"options":["a","b"]}`: true,
		`"anonymous":true,"poll":{"options":["a","b"]}`:    true,
		`"poll":{"options":["a","b"],"anonymous":false}`:   false,
		`"poll":{"options":["a","b"],"color":true}`:        false,
		`"anonymous":true`: false,
	} {
		_, err := wire.ReadBody(wire.Send, `{"text":"Which?",`+fields+`}`)
		if (err != nil) != rejected || rejected && !strings.Contains(err.Error(), "cannot be anonymous") {
			t.Errorf("%s: got the error %v, want a rejection: %v", fields, err, rejected)
		}
	}
}
