package user_test

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestAddressGoldenBytes(t *testing.T) {
	for want, c := range map[string]fsm.Command{
		"G1": user.AddAddress{User: "a", Address: "@", Number: 7},
		"G2": user.VerifyAddress{User: "a", Address: "@", Stamp: user.Address{Address: "@", Number: 7}.Stamp("hash")},
		"G3": user.ResetPassword{OpenSession: user.OpenSession{User: "a", Device: "d", Ticket: 7, Password: "p"}, Address: "@"},
	} {
		b := fsm.Encode(nil, c)
		if decoded, err := user.Decode(b); err != nil || decoded != c || fmt.Sprintf("%x", b) != want {
			t.Errorf("%x decodes to %+v, %v, want %s", b, decoded, err, want)
		}
	}
}
