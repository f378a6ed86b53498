package user_test

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestAddressGoldenBytes(t *testing.T) {
	for want, c := range map[string]fsm.Command{
		"ca18080a01611201401807":                   user.AddAddress{User: "a", Address: "@", Number: 7},
		"d218110a0161120140188eafe090fbe396d8ba01": user.VerifyAddress{User: "a", Address: "@", Stamp: user.Address{Address: "@", Number: 7}.Stamp("hash")},
		"da180e0a016112016430074201704a0140":       user.ResetPassword{OpenSession: user.OpenSession{User: "a", Device: "d", Ticket: 7, Password: "p"}, Address: "@"},
	} {
		b := fsm.Encode(nil, c)
		if decoded, err := user.Decode(b); err != nil || decoded != c || fmt.Sprintf("%x", b) != want {
			t.Errorf("%x decodes to %+v, %v, want %s", b, decoded, err, want)
		}
	}
}
