package docs

import (
	"encoding/json"
	"fmt"
	"net"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/node"
)

// TestSchemasNameTheLimitOfTitles checks that the schemas and the documentation state the maximum length of a title.
func TestSchemasNameTheLimitOfTitles(t *testing.T) {
	type schema struct {
		MaxLength  int
		Properties map[string]*schema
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
		if got := of.Properties["title"].MaxLength; got != chat.TitleRunesMax {
			t.Errorf("%s: a title has at most %d characters, want %d", file, got, chat.TitleRunesMax)
		}
	}
	if want := fmt.Sprintf("| Conversation title | %d characters |", chat.TitleRunesMax); !strings.Contains(read(t, "docs/reference/limits.md"), want) {
		t.Errorf("docs/reference/limits.md does not contain %q", want)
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
