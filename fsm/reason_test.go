package fsm_test

import (
	"encoding/binary"
	"encoding/hex"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

func TestForwardedResultKeepsItsReason(t *testing.T) {
	args := chat.Args{Limit: 300, UntilMS: 5, User: "bob", Text: "why"}
	rejection := fsm.Refuse(chat.Forbidden, "no").WithReason(chat.ReasonBanned).WithArgs(args)
	masked := rejection
	masked.Masked = true
	for _, tt := range []struct {
		name string
		res  fsm.Result
		data string // the encoded details
		want chat.Error
	}{
		{"no reason", fsm.Refuse(chat.Forbidden, "no"), "", chat.Error{Code: chat.Forbidden, Msg: "no"}},
		{
			"reason and arguments", rejection, "00" + "0662616e6e6564" + "ac02" + "05" + "03626f62" + "03776879",
			chat.Error{Code: chat.Forbidden, Msg: "no", Reason: chat.ReasonBanned, Args: args},
		},
		{
			"only a delay, as in release 0.3.0", fsm.RefuseFor(300, "wait"), "ac02",
			chat.Error{Code: chat.RateLimited, Msg: "wait", RetryAfter: 300 * time.Millisecond},
		},
		{
			"delay and reason", fsm.RefuseFor(300, "wait").WithReason(chat.ReasonSlowMode), "ac02" + "09736c6f775f6d6f6465" + "00000000",
			chat.Error{Code: chat.RateLimited, Msg: "wait", RetryAfter: 300 * time.Millisecond, Reason: chat.ReasonSlowMode},
		},
		{"a masked rejection reveals no reason", masked, "", chat.Error{Code: chat.NotFound}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			forwarded, err := fsm.ReadResult(tt.res.Append(nil))
			if err != nil {
				t.Fatal(err)
			}
			if got := hex.EncodeToString(forwarded.Data); got != tt.data {
				t.Errorf("the details are encoded as %s, want %s", got, tt.data)
			}
			for _, res := range []fsm.Result{tt.res, forwarded} {
				if diff := cmp.Diff(error(&tt.want), res.Err(""), cmpopts.IgnoreUnexported(chat.Error{})); diff != "" {
					t.Errorf("Err (-want +got):\n%s", diff)
				}
			}
			// Released nodes read the first number as the delay, and ignore the rest.
			if ms, _ := binary.Uvarint(forwarded.Data); int64(ms) != tt.want.RetryAfter.Milliseconds() {
				t.Errorf("a released node reads a delay of %d ms, want %v", ms, tt.want.RetryAfter)
			}
		})
	}
}

func TestOutputIsNotMistakenForReason(t *testing.T) {
	accepted := fsm.Result{Data: fsm.Refuse(chat.Forbidden, "").WithReason(chat.ReasonBanned).Data}
	if reason, _ := accepted.Reason(); reason != "" {
		t.Errorf("an accepted command has the reason %q", reason)
	}
}
