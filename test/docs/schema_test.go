package docs

import (
	"encoding/json"
	"fmt"
	"net"
	"regexp"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/node"
)

// TestSchemasNameTheLimitOfTitles checks that the schemas and the documentation state both title limits.
// Below feature level 3 the limit is in bytes, which maxLength cannot express because it counts characters.
func TestSchemasNameTheLimitOfTitles(t *testing.T) {
	type schema struct {
		MaxLength   int
		Description string
		Properties  map[string]*schema
	}
	for file, name := range map[string]string{"api/openapi.json": "Create", "ws/asyncapi.json": "client_create"} {
		var doc struct {
			Components struct{ Schemas map[string]*schema }
		}
		if err := json.Unmarshal([]byte(read(t, file)), &doc); err != nil {
			t.Fatal(err)
		}
		of := doc.Components.Schemas[name]
		if of == nil || of.Properties["title"] == nil {
			t.Errorf("%s has no %s with a title", file, name)
			continue
		}
		title := of.Properties["title"]
		if want := fmt.Sprintf("%d bytes", chat.TitleBytesMax); title.MaxLength != chat.TitleBytesMax || !strings.Contains(title.Description, want) {
			t.Errorf("%s: the title is %+v, want at most %s", file, *title, want)
		}
	}
	for page, want := range map[string]string{
		"docs/reference/limits.md":   fmt.Sprintf(`\| Conversation title \| %d characters \|`, chat.TitleRunesMax),
		"docs/operations/upgrade.md": fmt.Sprintf(`(?i)title[^.]*\b%d\sbytes`, chat.TitleBytesMax),
	} {
		if !regexp.MustCompile(want).MatchString(read(t, page)) {
			t.Errorf("%s does not state the title limit: no match for %s", page, want)
		}
	}
}

// TestAsyncAPINamesTheDefaultPort: a generated client knocks there.
func TestAsyncAPINamesTheDefaultPort(t *testing.T) {
	var doc struct {
		Servers map[string]struct{ Host string }
	}
	if err := json.Unmarshal([]byte(read(t, "ws/asyncapi.json")), &doc); err != nil {
		t.Fatal(err)
	}
	_, want, err := net.SplitHostPort(node.Default().Listen.Client)
	if err != nil {
		t.Fatal(err)
	}
	for name, s := range doc.Servers {
		if _, port, err := net.SplitHostPort(s.Host); err != nil || port != want {
			t.Errorf("the server %q is at %s, want port %s", name, s.Host, want)
		}
	}
}
