package user_test

import (
	"encoding/hex"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestGoldenResealing(t *testing.T) {
	for want, c := range map[string]fsm.Command{
		"f2330b0a03616e6e1201661a016b":               user.ResealFactor{User: "ann", ID: "f", Key: []byte("k")},
		"fa33120a03616e6e120164180720012a027b7d3001": user.AmendTarget{User: "ann", Device: "d", SetMS: 7, Amendments: 1, Target: []byte("{}"), Erase: true},
		"82340b0a03616e6e1201611a0162":               user.AdoptVisitorAddress{User: "ann", Was: "a", Signer: "b"},
		"8a340a0a03616e6e1203320162":                 user.SetVisitorAddress{User: "ann", To: user.VisitorAddress{Signer: "b"}},
	} {
		if got := hex.EncodeToString(fsm.Encode(nil, c)); got != want {
			t.Errorf("%T = %s, want %s", c, got, want)
		}
	}
}
