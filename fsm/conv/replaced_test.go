package conv_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

// Short messages have been edited into long ones. Pages have the long texts, and must still fit between nodes.
func TestPagesOfEditedMessagesKeepTheirSizeLimit(t *testing.T) {
	t.Parallel()
	const messages = 30
	store, long := fsmtest.NewStore(), strings.Repeat("x", 90_000)
	l := fsmtest.Log{Machine: fsm.New(group, conv.New()), Store: store}
	id := func(n int) chat.ClientID { return fsmtest.ID(fsmtest.Epoch, uint64(n)) }
	l.Must(t, fsmtest.Epoch, fsm.RaiseLevel{To: fsm.Level9})
	l.Must(t, fsmtest.Epoch, fsmtest.Group("c1", "ann", id(0)))
	for i := range messages {
		l.Must(t, fsmtest.Epoch, fsmtest.Send("c1", "ann", id(1+i), fmt.Sprint("short ", i)))
	}
	for i := range messages {
		l.Must(t, fsmtest.Epoch, conv.Act{Conv: "c1", Sender: "ann", Device: "d", ClientID: id(100 + i), Type: chat.Edit, Target: chat.Seq(2 + i), Text: long})
	}
	for after := chat.Seq(1); after <= messages; {
		q := reads.Query{Conv: "c1", User: "ann", Mode: reads.After, Seq: after}
		log, logErr := reads.AppendPage(nil, store, group, q)
		view, viewErr := reads.AppendMessages(nil, store, group, reads.MessagesQuery{Query: q})
		if logErr != nil || viewErr != nil || max(len(log), len(view)) > chat.PageBytesMax {
			t.Fatalf("after %d, the log has %d bytes (%v) and the view %d (%v)", after, len(log), logErr, len(view), viewErr)
		}
		page, err := reads.DecodePage(log)
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range page.Entries {
			if after++; e.Seq != after || e.Body.Text != long {
				t.Fatalf("entry %d has the text %.20q, want entry %d with the text of the edit", e.Seq, e.Body.Text, after)
			}
		}
	}
}
