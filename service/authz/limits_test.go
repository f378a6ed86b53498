package authz

import (
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
)

// An assistant answers all visitors as one user, so the limit on visitors must not count its writes.
func TestGuestWritesLimitsOnlyGuests(t *testing.T) {
	rule, limit := Send(Writes), ratelimit.New(1, time.Hour, 1)
	visitor, assistant := auth.Principal{User: "visitor", Guest: true}, auth.Principal{User: "assistant", Key: true}
	for _, who := range []*auth.Principal{&assistant, &assistant, &visitor} {
		if err := rule.Admit(who, nil, limit); err != nil {
			t.Fatalf("%s: %v", who.User, err)
		}
	}
	if err := rule.Admit(&visitor, nil, limit); err == nil || !strings.Contains(err.Error(), "limits.guest_writes") {
		t.Errorf("the visitor's second write: got %v, want an error that names the limit", err)
	}
}
