package wire_test

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

func TestProblemHasReason(t *testing.T) {
	const start = `{"type":"urn:chatnode:error:forbidden","title":"permission denied","status":403,"code":"forbidden","detail":"no"`
	plain := chat.E("send", chat.Forbidden, "no", nil)
	for rest, err := range map[string]error{
		`}`:                   plain,
		`,"reason":"banned"}`: plain.WithReason(chat.ReasonBanned),
		`,"reason":"restricted","args":{"limit":1,"until":2,"user":"ann","text":"\"a\""}}`: plain.WithReason(chat.ReasonRestricted).
			WithArgs(chat.Args{Limit: 1, UntilMS: 2, User: "ann", Text: `"a"`}),
	} {
		p := wire.ProblemOf(err)
		same(t, start+rest, wire.AppendProblem(nil, &p))
	}
}

// TestMessageLimitsHaveReasons covers the limits that are enforced before a request reaches the state machine.
func TestMessageLimitsHaveReasons(t *testing.T) {
	list := func(item string, n int) string { return "[" + strings.Repeat(item+",", n-1) + item + "]" }
	for _, tt := range []struct {
		fields string
		reason chat.Reason
		limit  int64
	}{
		{`"text":"` + strings.Repeat("a", chat.TextRunesMax+1) + `"`, chat.ReasonMessageTooLong, 0},
		{`"text":"hi","mentions":` + list(`"ann"`, chat.MentionsMax+1), chat.ReasonTooManyMentions, chat.MentionsMax},
		{`"attachments":` + list(`{"name":"a","url":"https://example.org/a"}`, chat.AttachmentsMax+1), chat.ReasonTooManyAttachments, chat.AttachmentsMax},
	} {
		d := wire.NewDecoder(`{"type":"send","ref":1,"conv":"tea","id":"` + uuid + `",` + tt.fields + `}`)
		if !d.Next() {
			t.Fatalf("the frame for %s has no object", tt.reason)
		}
		_, err := d.Request(new(wire.SendRequest))
		if reason, args := chat.ReasonOf(err); reason != tt.reason || args.Limit != tt.limit {
			t.Errorf("got the reason %q %+v for %v, want %q with the limit %d", reason, args, err, tt.reason, tt.limit)
		}
	}
}
