package slack

import (
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"testing"
)

// FuzzDecode checks that small and large files are accepted, rejected and decoded as by encoding/json.
func FuzzDecode(f *testing.F) {
	for _, seed := range []string{
		`[{"USER":"U1","ts":1.5,"text":"a","text":"\ud83d` + "\xff" + `","blocks":[{"n":1e3}],"root":{"edited":{"ts":"2.5"}}},null]`,
		`[17,{"user":7,"reactions":[{"users":{},"count":1.5}],"root":[],"files":"x","text":"kept"}]`,
		`[{"user":7,"skipped":[1,,2]}]`, `[{"skipped":"\x"}]`, `[{"skipped":01}]`, `[{} {}]`, `[{},]`, `[{}] []`, "[{}]\x00", `[{"text":"cut`,
	} {
		f.Add(seed[1:])
	}
	f.Fuzz(func(t *testing.T, rest string) {
		var want []message
		err := json.Unmarshal([]byte("["+rest), &want)
		if mismatch, ok := errors.AsType[*json.UnmarshalTypeError](err); ok && mismatch.Type.Kind() == reflect.Float64 {
			t.Skip("the value of a number that overflows depends on the version of Go")
		}
		for _, padding := range []int{0, smallFileBytes} {
			got := []message{}
			err := decode(strings.NewReader("["+strings.Repeat(" ", padding)+rest), func(m *message) { got = append(got, *m) })
			if valid := json.Valid([]byte("[" + rest)); valid != (err == nil) || valid && !reflect.DeepEqual(got, want) {
				t.Errorf("after %d spaces: got %+v, %v, want %+v", padding, got, err, want)
			}
		}
	})
}
