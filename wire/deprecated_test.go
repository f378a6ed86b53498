package wire_test

import (
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

func TestDeprecatedNames(t *testing.T) {
	if role, ok := wire.ParseRole("admin"); !ok || role != chat.Admin {
		t.Errorf("ParseRole = %v, %v", role, ok)
	}
	if kind, ok := wire.ParseKind("channel"); !ok || kind != chat.Channel {
		t.Errorf("ParseKind = %v, %v", kind, ok)
	}
	if policy, ok := wire.ParsePolicy(wire.PolicyName(chat.AllHistory)); !ok || policy != chat.AllHistory {
		t.Errorf("ParsePolicy = %v, %v", policy, ok)
	}
	if _, ok := wire.ParseKind(""); ok {
		t.Error("ParseKind accepts an empty name")
	}
	zone, err := wire.ParseZone("+02:00")
	if err != nil || time.Unix(0, 0).In(zone).Hour() != 2 {
		t.Errorf("ParseZone = %v, %v", zone, err)
	}
	var f wire.Frames
	f.Commit(append(f.Begin(), "{}"...))
	f.Reset(nil)
	if f.Count() != 0 || f.Len() != 0 {
		t.Errorf("Reset left %q", f.Bytes())
	}
}

func TestDeprecatedEntry(t *testing.T) {
	sent := chat.Entry{Seq: 2, MsgNo: 1, TimeMS: 1000, Sender: "ann", Type: chat.Message, Body: chat.Body{Text: "tea"}}
	text := string(wire.AppendEntry(nil, &sent))
	got := chat.Entry{Conv: "club", Target: 7}
	if err := wire.Entry(text, &got); err != nil || got.Conv != "club" || got.Target != 0 || string(wire.AppendEntry(nil, &got)) != text {
		t.Errorf("Entry(%s) = %+v, %v", text, got, err)
	}
	for _, bad := range []string{"", "7", text + "x", `{"seq":"two"}`} {
		if err := wire.Entry(bad, &got); err == nil {
			t.Errorf("Entry(%q) succeeded", bad)
		}
	}
}
