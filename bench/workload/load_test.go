package workload

import (
	"errors"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/check"
)

// TestOutcome checks that only an error that binds every later attempt counts as a refusal.
func TestOutcome(t *testing.T) {
	tests := []struct {
		err  error
		want check.Outcome
	}{
		{nil, check.OK},
		{chat.E("send", chat.TooLarge, "", nil), check.Refused},
		{chat.E("send", chat.NotFound, "", nil), check.Refused},
		{chat.E("change members", chat.AlreadyMember, "", nil), check.Refused},
		{chat.E("send", chat.Unavailable, "", nil), check.Unknown},
		{chat.E("send", chat.Timeout, "", nil), check.Unknown},
		{chat.E("send", chat.Busy, "", nil), check.Unknown},
		{errors.New("connection reset"), check.Unknown},
	}
	for _, tt := range tests {
		if got := outcome(tt.err); got != tt.want {
			t.Errorf("outcome(%v) = %s, want %s", tt.err, got, tt.want)
		}
	}
}
