package chat_test

import (
	"errors"
	"fmt"
	"io"
	"testing"

	"github.com/chatnode/chatnode/chat"
)

func TestReasonOf(t *testing.T) {
	t.Parallel()
	base := chat.E("append", chat.Forbidden, "not allowed", io.EOF)
	args := chat.Args{User: "bob"}
	err := fmt.Errorf("sending: %w", base.WithReason(chat.ReasonUserBanned).WithArgs(args))
	if reason, got := chat.ReasonOf(err); reason != chat.ReasonUserBanned || got != args {
		t.Errorf("ReasonOf = %q, %+v; want user_banned, %+v", reason, got, args)
	}
	if want := "sending: " + base.Error(); err.Error() != want || chat.CodeOf(err) != chat.Forbidden || !errors.Is(err, io.EOF) {
		t.Errorf("the reason changed the text, code or cause of %q: %v", want, err)
	}

	// The original is unchanged, so it can be shared. The reason of a cause does not explain the code of an outer error.
	for _, err := range []error{nil, io.EOF, base, chat.E("proxy", chat.Internal, "", err)} {
		if reason, args := chat.ReasonOf(err); reason != "" || args != (chat.Args{}) {
			t.Errorf("ReasonOf(%v) = %q, %+v; want no reason", err, reason, args)
		}
	}
}
