package portablejson

import (
	"encoding/json"
	"strings"
	"testing"
)

func nested(levels int) string { return strings.Repeat("[", levels) + strings.Repeat("]", levels) }

var cases = map[string]string{ // the value, and a part of its error
	`{"a":[1.5,null,"é"]}`: "", nested(DepthMax): "", `"\"` + nested(99) + `"`: "", `"\ud83c\uDF75 \\ud800"`: "",
	"":                               "must be JSON",
	"1 2":                            "must be JSON",
	"\"\xff\xfe\"":                   "UTF-8",
	"[1e999]":                        "too large",
	nested(DepthMax + 1):             "levels deep",
	`{"a":` + nested(99) + `,"a":1}`: "levels deep",
	`"\ud83c"`:                       "surrogate",
	`{"\uDF75\ud83c":1}`:             "surrogate",
}

func TestCheck(t *testing.T) {
	for value, want := range cases {
		if err := Check([]byte(value)); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("Check(%q) = %v, want %q", value, err, want)
		}
	}
}

func FuzzEmbed(f *testing.F) {
	for value := range cases {
		f.Add([]byte(value))
	}
	f.Fuzz(func(t *testing.T, stored []byte) {
		if b, err := json.Marshal(Embed(stored)); err != nil || Check(b) != nil {
			t.Errorf("%q is embedded as %q, %v", stored, b, err)
		}
	})
}
