package humanize_test

import (
	"errors"
	"fmt"
	"os"
	"syscall"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

// TestErrorsAreSentences: what wraps a cause does not lengthen the text, and programs find
// the code and all of the cause.
func TestErrorsAreSentences(t *testing.T) {
	refused := errors.New("connection refused")
	dial := fmt.Errorf("dial tcp: %w", fmt.Errorf("connect: %w", refused))
	_, missing := os.Open("/nowhere")
	for _, tt := range []struct {
		msg   string
		cause error
		want  string
	}{
		{"nobody answers", nil, "nobody answers (unavailable)"},
		{"nobody answers", dial, "nobody answers: connection refused (unavailable)"},
		{"nobody answers", errors.Join(errors.New("first"), dial), "nobody answers: connection refused (unavailable)"},
		{"no secret", fmt.Errorf("load: %w", missing), "no secret: open /nowhere: no such file or directory (unavailable)"},
		{"nobody answers", fmt.Errorf("outer: %w", chat.E("append", chat.Busy, "try later", dial)), "nobody answers: try later (unavailable)"},
	} {
		err := humanize.New("dial", chat.Unavailable, tt.msg, tt.cause)
		if err.Error() != tt.want {
			t.Errorf("New(%q, %v) = %q, want %q", tt.msg, tt.cause, err, tt.want)
		}
		if !errors.Is(err, tt.cause) && tt.cause != nil || chat.CodeOf(err) != chat.Unavailable {
			t.Errorf("%v has lost its cause or its code", err)
		}
	}
}

func TestOf(t *testing.T) {
	inner := chat.E("open", chat.Conflict, "another process uses it", errors.New("lock"))
	denied := fmt.Errorf("load: %w", &os.PathError{Op: "open", Path: "/data/promises", Err: syscall.EACCES})
	rename := &os.LinkError{Op: "rename", Old: "a", New: "b", Err: syscall.EIO}
	for _, tt := range []struct {
		err  error
		want string
	}{
		{errors.New("plain: text"), "plain: text"},
		{chat.E("open", chat.Invalid, "cannot read it", denied), "cannot read it: open /data/promises: permission denied (invalid)"},
		{chat.E("open", chat.Invalid, "cannot lock it", syscall.EIO), "cannot lock it: input/output error (invalid)"},
		{chat.E("keep", chat.Internal, "cannot save", rename), "cannot save: rename a b: input/output error (internal)"},
		{
			chat.E("restore", chat.Internal, "cannot restore", chat.E("open", chat.Invalid, "cannot read it", denied)),
			"cannot restore: cannot read it: open /data/promises: permission denied (internal)",
		},
		{
			chat.E("restore", chat.Internal, "cannot restore", humanize.New("open", chat.Invalid, "cannot read it", denied)),
			"cannot restore: cannot read it: open /data/promises: permission denied (internal)",
		},
		{errors.Join(inner, chat.E("join", chat.Timeout, "no answer", nil)), "another process uses it: lock (conflict)\nno answer (timeout)"},
		{inner, "another process uses it: lock (conflict)"},
		{chat.E("authenticate", chat.BadToken, "", nil), "bad join token (bad_join_token)"},
		{chat.E("mint", chat.Invalid, "a user id is short", errors.New("sub is no user id")), "a user id is short (invalid)"},
		{fmt.Errorf("n1: %w; stop it", inner), "n1: another process uses it: lock (conflict); stop it"},
		{fmt.Errorf("line 1: %w", chat.Plain("send", chat.NotFound, "no such conversation", inner)), "line 1: no such conversation (not_found)"},
	} {
		if got := humanize.Of(tt.err); got != tt.want {
			t.Errorf("Of(%v) = %q, want %q", tt.err, got, tt.want)
		}
	}
}
