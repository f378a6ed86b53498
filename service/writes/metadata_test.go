package writes_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/service/session/sessiontest"
)

func TestCustomData(t *testing.T) {
	ann := newAsker(t, twoRooms(t).Deps(), "ann")
	const deepest = `{"z":1.50,"a":[[[[["<"]]]]]}`
	seq := ann.want(chat.OK, 1, "send", `"conv":"a","text":"hi","data": { "z": 1.50, "a": [[[[["<"]]]]] }`).Ack.Seq
	if got := ann.newest("a").Structure().Data; got != deepest {
		t.Errorf("the stored data is %s", got)
	}
	ann.want(chat.OK, 1, "send", `"conv":"a","text":"hi","data":`+deepest)
	ann.want(chat.Conflict, 1, "send", `"conv":"a","text":"hi","data":{}`)

	for data, want := range map[string]struct {
		code    chat.Code
		mention string
	}{
		`{"a":"` + strings.Repeat("x", chat.DataBytesMax) + `"}`: {chat.TooLarge, "the limit is 4096 bytes"},
		`{"a":[[[[[[[[[]]]]]]]]]}`:                               {chat.Invalid, "at most 6 levels"},
		`"text"`:                                                 {chat.Invalid, "JSON object"},
	} {
		if r := ann.want(want.code, 2, "send", `"conv":"a","text":"hi","data":`+data); !strings.Contains(r.Message, want.mention) {
			t.Errorf("the error for %.20s is %q, want it to mention %q", data, r.Message, want.mention)
		}
	}
	ann.want(chat.Forbidden, 2, "send", `"conv":"d~~ann~bob","text":"hi","data":{}`)

	target := fmt.Sprintf(`"conv":"a","target":%d`, seq)
	ann.want(chat.OK, 3, "edit", target+`,"text":"*hi*","content_type":"text/markdown","data":{"b":[[[[[]]]]]}`)
	ann.want(chat.OK, 4, "edit", target+`,"text":"*ho*"`) // as a released client would send it
	page := ann.want(chat.OK, 0, "history", `"conv":"a","view":"messages","limit":1`)
	if got := page.Entries[0].Content(&page.Notes[0]); got.Text != "*ho*" || got.ContentType != "text/markdown" || got.Data != `{"b":[[[[[]]]]]}` {
		t.Errorf("after the edits, the message is %+v", got)
	}
	ann.want(chat.OK, 5, "send", fmt.Sprintf(`"conv":"b","forward":{"conv":"a","seq":%d}`, seq))
	if got := ann.newest("b").Content(nil); got.ContentType != "text/markdown" || got.Data != `{"b":[[[[[]]]]]}` {
		t.Errorf("the forwarded copy is %+v", got)
	}
}

func TestRetryOfARewrittenMessage(t *testing.T) {
	c := twoRooms(t)
	for i, tt := range []struct {
		first, second bool // whether the attempt was rewritten
		want          chat.Code
	}{{false, false, chat.Conflict}, {true, false, chat.OK}, {false, true, chat.OK}, {true, true, chat.OK}} {
		send := conv.Append{Conv: "a", Sender: "ann", Device: "phone", ClientID: sessiontest.ID(uint64(100 + i)), Text: "one", Rewritten: tt.first}
		act := conv.Act{Conv: "a", Sender: "ann", Device: "phone", ClientID: sessiontest.ID(uint64(200 + i)), Type: chat.Edit, Text: "one"}
		act.Target = c.Must(t, send).Seq
		c.Must(t, conv.Edit{Act: act, Rewritten: tt.first})
		send.Text, send.Rewritten, act.Text = "two", tt.second, "two"
		for _, retry := range []fsm.Command{send, conv.Edit{Act: act, Rewritten: tt.second}} {
			if res := c.Do(t, retry); res.Code != tt.want || !res.Refused() && !res.Ack.Dup {
				t.Errorf("%+v: the retry of %T has the result %+v", tt, retry, res)
			}
		}
	}
}
