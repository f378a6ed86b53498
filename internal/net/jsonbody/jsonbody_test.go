package jsonbody

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
)

type request struct {
	ID       string   `json:"id"`
	Disabled bool     `json:"disabled"`
	Off      bool     `json:"off"`
	KeyName  string   `json:"key_name"`
	Scopes   []string `json:"scopes,omitempty"`
}

// lenientCases maps a body to a part of its error, or to "".
var lenientCases = map[string]string{
	`{"Disabled":true}`:                  "",
	`{"comment":{"disable":true}}`:       "",
	`{"disabled":true,"disable":true}`:   "",
	`{"disabled":true,"disabled":true}`:  "",
	`{"ip":1,"uid":2,"oft":3,"":4}`:      "",
	`{"dry_run":false}`:                  "",
	`{"disable":true}`:                   `did you mean "disabled"`,
	`{"dsiabled":true}`:                  `did you mean "disabled"`,
	`{"dísabled":true}`:                  `did you mean "disabled"`,
	`{"disabled ":true}`:                 `did you mean "disabled"`,
	`{"isDisabled":true}`:                `did you mean "disabled"`,
	`{"scopes":null,"scope":["read"]}`:   `did you mean "scopes"`,
	`{"disabled":null}`:                  "true or false",
	`{"keyName":"ci"}`:                   `did you mean "key_name"`,
	`{"of":true}`:                        `did you mean "off"`,
	`{"ooff":true}`:                      `did you mean "off"`,
	`{"enable":false}`:                   `use "disabled"`,
	`{"is_active":false}`:                `use "disabled"`,
	`{"on":false}`:                       `use "off"`,
	`{"dryRun":true}`:                    "no dry run",
	`{"disabled":true,"DISABLED":false}`: "two values",
	`{"id":"a"},"disabled":true}`:        "only one JSON object",
	`{"id":"a"}},"disabled":true}`:       "only one JSON object",
	`{"disabled":"true"}`:                "must have the type bool",
	`{"scopes":"read"}`:                  "must be an array",
	`[]`:                                 "such as EXAMPLE",
	``:                                   "such as EXAMPLE",
}

func TestLenient(t *testing.T) {
	for body, want := range lenientCases {
		_, err := Lenient([]byte(body), new(request), "EXAMPLE")
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", body, err, want)
		}
	}
}

func TestLenientIgnoresFieldsOfOtherRoutes(t *testing.T) {
	unknown, err := Lenient([]byte(`{"id":"a","scope":"x","off":true}`), new(request), "", "id")
	if err != nil || !reflect.DeepEqual(unknown, []string{"scope", "off"}) {
		t.Errorf("got %q, %v", unknown, err)
	}
}

// FuzzLenient checks that an accepted body means what it means to the standard decoder.
func FuzzLenient(f *testing.F) {
	for body := range lenientCases {
		f.Add([]byte(body))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		var got, want request
		unknown, err := Lenient(body, &got, "")
		if err != nil {
			if chat.CodeOf(err) != chat.Invalid {
				t.Fatal(err)
			}
			return
		}
		if err := json.Unmarshal(body, &want); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v, want %+v, %v", got, want, err)
		}
		if err := Strict(body, new(request), ""); (err == nil) != (len(unknown) == 0) {
			t.Errorf("the unknown fields are %q, but Strict returns %v", unknown, err)
		}
	})
}
