package chat_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
)

func TestParseData(t *testing.T) {
	sized := func(n int) string { return `{"a":"` + strings.Repeat("x", n-8) + `"}` }
	for _, tt := range []struct {
		raw     string
		want    chat.Data
		code    chat.Code
		mention string
	}{
		{raw: " {\n\"b\" : 1.50, \"a\": \"<x> \\u00e9\", \"id\": 9007199254740993 } ", want: `{"b":1.50,"a":"<x> \u00e9","id":9007199254740993}`},
		{raw: " " + sized(chat.DataBytesMax), want: chat.Data(sized(chat.DataBytesMax))},
		{raw: `{"a":[[[[["[{"]]]]]}`, want: `{"a":[[[[["[{"]]]]]}`},
		{raw: sized(chat.DataBytesMax + 1), code: chat.TooLarge, mention: "the limit is 4096 bytes"},
		{raw: `{"a":[[[[[[]]]]]]}`, code: chat.Invalid, mention: "at most 6 levels"},
		{raw: ``, code: chat.Invalid, mention: "JSON object"},
		{raw: `null`, code: chat.Invalid, mention: "JSON object"},
		{raw: `[1]`, code: chat.Invalid, mention: "JSON object"},
		{raw: `{},"forward":{}`, code: chat.Invalid, mention: "JSON object"},
		{raw: "{\"a\":\"\xff\"}", code: chat.Invalid, mention: "UTF-8"},
		{raw: `{"a":"\ud83c"}`, code: chat.Invalid, mention: "surrogate"},
		{raw: `{"a":1e999}`, code: chat.Invalid, mention: "too large"},
	} {
		got, err := chat.ParseData([]byte(tt.raw))
		if got != tt.want || chat.CodeOf(err) != tt.code || err != nil && !strings.Contains(err.Error(), tt.mention) {
			t.Errorf("ParseData(%.40q) = %.40q, %v; want %.40q, %q and %q", tt.raw, got, err, tt.want, tt.code, tt.mention)
		}
	}
}

func TestDataRoundTrip(t *testing.T) {
	type order struct{ Item string }
	data, err := chat.NewData(order{"<tea>"})
	if err != nil || data != `{"Item":"<tea>"}` {
		t.Fatalf("NewData = %q, %v", data, err)
	}
	var got order
	if err := data.Decode(&got); err != nil || got.Item != "<tea>" {
		t.Errorf("Decode = %+v, %v", got, err)
	}
}

// Valid data must never change the meaning of the metadata that contains it.
func FuzzParseData(f *testing.F) {
	f.Add([]byte(`{"more": true, "a": [1, {"b": null}]}`))
	f.Fuzz(func(t *testing.T, raw []byte) {
		data, err := chat.ParseData(raw)
		if err != nil {
			return
		}
		e := chat.Entry{Type: chat.Message, Body: chat.Body{Title: `{"data":` + string(data) + `}`}}
		if s := e.Structure(); !json.Valid([]byte(e.Body.Title)) || s.Data != data || s.More {
			t.Errorf("the metadata %s is read as %+v", e.Body.Title, s)
		}
	})
}
