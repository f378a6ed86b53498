package push

import (
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestAmbiguousSenderNameShowsTheUserID(t *testing.T) {
	for _, level := range []fsm.Level{fsm.Level5, fsm.LevelMax} {
		t.Run(fmt.Sprint("level ", level), func(t *testing.T) { testSenderNames(t, level) })
	}
}

func testSenderNames(t *testing.T, level fsm.Level) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		w.stop()
		w.level = level
		w.start()
		rename := func(u chat.UserID, name string) {
			w.must(string(u), user.SetProfile{User: u, Profile: fmt.Appendf(nil, `{"name":%q}`, name)})
		}
		rename("ann", "Ann Smith")
		rename("bob", "")
		rename("cy", "Cy Hidden")
		w.must("cy", user.SetSetting{User: "cy", Name: user.FindableSetting, Value: []byte(`"nobody"`)})
		if got := w.service.worker.senderName(t.Context(), "ann"); got != "Ann Smith" {
			t.Errorf("a unique name is shown as %q", got)
		}
		for name, want := range map[string]string{
			"Eve":             "Eve",
			"Ann":             "Ann",
			"Ann Smithers":    "Ann Smithers",
			"Ева Смирнова":    "Ева Смирнова",
			"Ann Smith":       "Ann Smith (eve)",
			"ann smíth":       "ann smíth (eve)",
			"\u0410nn Smith":  "\u0410nn Smith (eve)",
			"Ann Smith (ann)": "Ann Smith (ann) (eve)",
			"Bob":             "Bob (eve)",
			"Cy Hidden":       "Cy Hidden (eve)",
		} {
			rename("eve", name)
			if got := w.service.worker.senderName(t.Context(), "eve"); got != want {
				t.Errorf("eve with the name %q is shown as %q, want %q", name, got, want)
			}
		}
	})
}
