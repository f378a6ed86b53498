package calls

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/calls/media"
)

func TestUserCallsForgetsEndedConnections(t *testing.T) {
	var u userCalls
	for range 2 { // a connection and its replacement
		if err := u.acquire("ann", "tea"); err != nil {
			t.Fatal(err)
		}
	}
	for _, want := range []int{1, 0} {
		u.release("ann", "tea")
		if len(u.users) != want {
			t.Errorf("the counts are %v, want %d users", u.users, want)
		}
	}
}

// Clients retry these errors, and need a reason to explain the wait. Only the log can tell the operator the cause.
func TestMediaFailuresAreExplained(t *testing.T) {
	for _, c := range []struct {
		cause  error
		reason chat.Reason
		logged string
		moves  bool // the call goes to another server
	}{
		{media.ErrFull, chat.ReasonCallServerFull, "add memory", false},
		{fmt.Errorf("%w: no such host", media.ErrUnavailable), chat.ReasonCallMediaFailed, "no such host", true},
	} {
		var log bytes.Buffer
		h := &host{deps: Deps{Logger: slog.New(slog.NewTextHandler(&log, nil))}}
		err := h.errMedia(c.cause)
		if reason, _ := chat.ReasonOf(err); reason != c.reason || errors.Is(err, errNoHost) != c.moves {
			t.Errorf("%v: got %v with the reason %q, want %q", c.cause, err, reason, c.reason)
		}
		if !strings.Contains(log.String(), c.logged) {
			t.Errorf("%v: the log lacks %q: %s", c.cause, c.logged, &log)
		}
	}
}
