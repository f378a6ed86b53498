package attention

import (
	"encoding/json"
	"os"
	"testing"

	"github.com/chatnode/chatnode/chat"
)

// vector is a case of client/testdata/attention.json. Its row has the fields of the client protocol.
type vector struct {
	Name, Groups string
	Row          struct {
		Kind, Notify, Role        string
		Hidden, Deleted           bool
		MutedUntil                int64 `json:"muted_until"`
		Head, Read, Answer, Here  chat.Seq
		Unread, Mentions, Threads uint64
		Replies                   uint64
		Seen                      []chat.Seq
	}
	Addressed, Badge uint64
	Notifications    []struct {
		Seq, Thread chat.Seq
		Outstanding bool
	}
}

func (v *vector) row() Row {
	r := &v.Row
	notify, _ := chat.ParseNotify(r.Notify)
	kinds := map[string]chat.Kind{"direct": chat.Direct, "group": chat.Group, "channel": chat.Channel}
	return Row{
		Kind: kinds[r.Kind], Notify: notify, MutedUntilMS: r.MutedUntil, Dismissed: r.Role == "none" || r.Hidden || r.Deleted,
		Head: r.Head, Read: r.Read, Unread: r.Unread, Mentions: r.Mentions, Threads: r.Threads, Answer: r.Answer, Here: r.Here,
		Replies: r.Replies, Seen: r.Seen,
	}
}

// TestVectors checks the rule against the cases that the TypeScript SDK must pass too.
func TestVectors(t *testing.T) {
	data, err := os.ReadFile("../../../client/testdata/attention.json")
	if err != nil {
		t.Fatal(err)
	}
	var file struct {
		Now   int64
		Cases []vector
	}
	if err := json.Unmarshal(data, &file); err != nil || len(file.Cases) == 0 {
		t.Fatalf("read %d cases: %v", len(file.Cases), err)
	}
	for _, v := range file.Cases {
		groups, _ := chat.ParseNotify(v.Groups)
		rule, row := Rule{Groups: groups, NowMS: file.Now}, v.row()
		if addressed, badge := row.Addressed(), rule.Badge(row); addressed != v.Addressed || badge != v.Badge {
			t.Errorf("%s: %d addressed and a badge of %d, want %d and %d", v.Name, addressed, badge, v.Addressed, v.Badge)
		}
		for _, n := range v.Notifications {
			if got := rule.Outstanding(row, n.Seq, n.Thread != 0); got != n.Outstanding {
				t.Errorf("%s: message %d is outstanding: %t, want %t", v.Name, n.Seq, got, n.Outstanding)
			}
		}
	}
}
