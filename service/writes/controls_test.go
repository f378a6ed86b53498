package writes_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/fsm"
)

func TestControlsRequireLevel8(t *testing.T) {
	t.Parallel()
	bob := newAsker(t, twoRooms(t, fsm.Level7).Deps(), "bob")
	for i, fields := range []string{
		`"send","text":"a","buttons":[{"label":"a","value":"a"}]`, `"send","text":"a","click":"a","target":2`, `"send","text":"a","poll":{"options":["a","b"]}`,
		`"edit","text":"a","buttons":[],"target":2`, `"close_poll","target":2`,
	} {
		ref := uint64(i + 2)
		bob.Send(fmt.Sprintf(`{"type":%s,"ref":%d,"conv":"a","id":"00000000-0000-4000-8000-%012[2]d"}`, fields, ref))
		if r := bob.Answer(ref); !strings.Contains(r.Message, "level 8") {
			t.Errorf("%s: got %+v", fields, r)
		}
	}
}
