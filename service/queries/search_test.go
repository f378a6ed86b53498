package queries_test

import (
	"slices"
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/wire"
)

// Below level 3 a group may be led by a node of 0.2.0, which would not answer a query with prefixes.
func TestPrefixesAreWholeWordsBelowLevel3(t *testing.T) {
	for _, tt := range []struct {
		level           fsm.Level
		asked, prefixes bool
	}{{fsm.Level2, true, false}, {fsm.Level3, true, true}, {fsm.Level3, false, false}} {
		q, err := queries.SearchQuery(&wire.SearchRequest{Text: "kett", Prefix: tt.asked}, &auth.Principal{User: "ann"}, tt.level)
		if err != nil || slices.Contains(q.Prefixes, "kett") != tt.prefixes || slices.Contains(q.Phrases, "kett") == tt.prefixes {
			t.Errorf("%+v: %+v, %v", tt, q.Terms, err)
		}
	}
}

func TestSearchOperatorsBelowLevel5(t *testing.T) {
	for text, works := range map[string]bool{"kettles": true, "from:me": true, "tea in:a": false, "tea -pot": false, "has:file": false} {
		q, err := queries.SearchQuery(&wire.SearchRequest{Text: text, Languages: "en"}, &auth.Principal{User: "ann"}, fsm.Level4)
		if reason, _ := chat.ReasonOf(err); works && err != nil || !works && reason != chat.ReasonUpgradeRequired {
			t.Errorf("%s: %v", text, err)
		}
		req, _ := q.Request()
		if h, _, err := fsm.CutReadHeader(req); works && (err != nil || h.Wire > 4) {
			t.Errorf("%s requires wire version %d: %v", text, h.Wire, err)
		}
	}
}
