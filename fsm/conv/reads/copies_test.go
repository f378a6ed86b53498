package reads

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/copytest"
)

func TestSearchCoversEveryField(t *testing.T) {
	copytest.Message(t, copytest.Omitted{
		copytest.Bookkeeping + " ContentType Target Thread ThreadOnly More OriginalTimeMS": "not words",
		"Conv Seq TimeMS Sender Mentions Everyone":                                         "found with filters",
		"Click Poll PollClosed": "the text has the label or the options",
		"Forward Webhook":       "they name an author",
		"Call":                  "the text has the outcome",
		"Data":                  "the server does not interpret it",
	}, func(e *chat.Entry) any {
		return (&Text{Text: []byte(e.Body.Text), structure: []byte(e.Body.Title)}).Searchable()
	})
}
