package writes

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/testkit/copytest"
	"github.com/chatnode/chatnode/wire"
)

func sourceOf(e *chat.Entry) (wire.Source, *reads.Source) {
	return wire.Source{Conv: e.Conv, Seq: e.Seq}, &reads.Source{
		Sender: e.Sender, TimeMS: e.TimeMS, ContentType: e.Body.ContentType, Text: e.Body.Text, Structure: e.Body.Title, Shared: true,
	}
}

func TestForwardCarriesEveryField(t *testing.T) {
	copytest.Message(t, copytest.Omitted{
		copytest.Bookkeeping:            "the copy is a new entry",
		"OriginalTimeMS":                "the read of the source has already put it in TimeMS",
		"Target Thread ThreadOnly":      "the thread stays in its conversation",
		"Mentions Everyone":             "a forward notifies nobody again",
		"Buttons Click Poll PollClosed": "clicks and votes belong to the original; the text has the options",
		"More":                          "a forward cannot be edited, so it could never be finished",
		"Webhook":                       "clients would show the webhook as the user who forwarded the message",
		"Call":                          "only the state machine records a call; the text has the outcome",
	}, func(e *chat.Entry) any {
		var a conv.Append
		from, src := sourceOf(e)
		copyMessage(&a, from, src)
		return a
	})
}

func TestReportCarriesEveryField(t *testing.T) {
	copytest.Message(t, copytest.Omitted{
		"Click Poll PollClosed":         "the text has the label or the options",
		"Call":                          "the text has the outcome",
		copytest.Bookkeeping:            "not content",
		"OriginalTimeMS":                "the read of the source has already put it in TimeMS",
		"Target Thread ThreadOnly More": "a report shows one message at one time",
	}, func(e *chat.Entry) any {
		from, src := sourceOf(e)
		return reportOf(from, src, "").Encode()
	})
}

func TestBeforeSendRequestCarriesEveryField(t *testing.T) {
	copytest.Check(t, conv.Append{}, copytest.Omitted{
		"After SourceGone ThreadOnly": "they decide when and where the message appears, and have no content",
		"Direct":                      "the conversation ID names both users",
		"Preview":                     "the server fetches it for a link that is in the text",
		"Multiple":                    "a rule for votes, not content",
		"KeepUnread Visitor":          "they concern only what is unread for the sender",
		"Rewritten":                   "it results from the verdict",
		"Users Broad TooLarge":        "user groups are expanded from the mentions after the verdict",
	}, func(a conv.Append) any { return (&Outgoing{cmd: a}).candidate() })
}
