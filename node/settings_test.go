package node

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/ops/config"
)

// fill puts a text into every setting that takes one.
func fill(v reflect.Value, text string) {
	switch v.Kind() {
	case reflect.String:
		v.SetString(text)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0), text)
	case reflect.Struct:
		for _, field := range v.Fields() {
			if field.CanSet() {
				fill(field, text)
			}
		}
	default:
	}
}

func TestShareableSettingsHaveNoSecret(t *testing.T) {
	t.Parallel()
	var c Config
	fill(reflect.ValueOf(&c).Elem(), "canary")
	shown := c.shareable()
	for _, s := range config.Values(c) {
		if b, _ := json.Marshal(shown[s.Key]); s.Flag == "" && strings.Contains(string(b), "canary") {
			t.Errorf("%s has no flag, and is shown as %s", s.Key, b)
		}
	}
	if shown["auth.secret"] != "(hidden)" || shown["zone"] != "canary" {
		t.Errorf("auth.secret is %v, zone is %v", shown["auth.secret"], shown["zone"])
	}
	fill(reflect.ValueOf(&c).Elem(), "https://canary:c/an@ary@example.org:8443/canary?canary#canary")
	if b, _ := json.Marshal(c.shareable()); strings.Contains(string(b), "canary") || !strings.Contains(string(b), `"https://example.org:8443"`) {
		t.Errorf("URLs are shown as in %s", b)
	}
}
