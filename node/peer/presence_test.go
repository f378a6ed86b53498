package peer

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/service/presence"
)

func TestDoNotDisturbKeepsTheReleasedLayout(t *testing.T) {
	sent := presence.Item{Kind: presence.Tell, Group: 3, User: "ann", Reach: presence.Everyone, Paused: true}
	body := appendPresence(nil, &sent)
	got, err := readPresence(item{kind: kindPresence + 7, body: body})
	if err != nil || got != sent || fmt.Sprintf("%x", body) != "03000201000000616e6e" {
		t.Errorf("%x decodes as %+v, %v", body, got, err)
	}
}
