//go:build e2e

package calls

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/require"
)

// TestGroupCall has three browsers without cameras, each on another node. What happens to cat must not affect ann and bob.
func TestGroupCall(t *testing.T) {
	require.Extended(t)
	l := newLab(t)
	ann := register(t, "ann", 0, chromium(t, l.near, l.url(0)))
	bob := register(t, "bob", 1, chromium(t, l.near, l.url(1)))
	cat := register(t, "cat", 2, chromium(t, l.far, l.url(2)))
	l.createGroup(t, ann, bob, cat)
	ann.do(t, "press", `.bar [aria-label="Start a call"]`, "")
	ann.do(t, "shows", ".call[data-phase=connected]", "")
	for _, p := range []*person{bob, cat} {
		p.do(t, "press", ".call-incoming button", "Answer")
		p.hears(t, ann)
	}

	for _, loss := range []struct {
		percent             int
		concealedPercentMax float64
	}{{5, cleanPercent}, {20, 6}} {
		t.Run(fmt.Sprint(loss.percent, " percent loss"), func(t *testing.T) {
			defer func() { must(t, l.Heal()) }()
			must(t, l.far.Loss(loss.percent))
			mono.Sleep(t.Context(), adaptation)
			got := measure(t, period, path{ann, cat}, path{ann, bob}, path{bob, ann})
			got[0].expect(t, "on the faulty link", loss.concealedPercentMax, 0)
			for _, other := range got[1:] {
				other.expect(t, "between the others", cleanPercent, 0)
			}
		})
	}
	t.Run("banned member", func(t *testing.T) {
		expectCutOff(t, cat, ann, func() { l.send(t, "ann", http.MethodPut, l.url(1)+"/v1/conversations/team/bans/cat", `{}`) })
	})
	t.Run("signed out from another device", func(t *testing.T) {
		var list struct{ Sessions []struct{ Device string } }
		must(t, json.Unmarshal(l.send(t, "bob", http.MethodGet, l.url(2)+"/v1/sessions", ""), &list))
		expectCutOff(t, bob, ann, func() { l.send(t, "bob", http.MethodDelete, l.url(2)+"/v1/sessions/"+list.Sessions[0].Device, "") })
	})
}
