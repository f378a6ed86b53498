package ws_test

import (
	"encoding/json"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/chatnode/chatnode/wire"
	"github.com/chatnode/chatnode/ws"
)

// TestAsyncAPI checks that the served document describes every frame type, and that
// the samples in the WebSocket API reference and the guides match its schemas.
func TestAsyncAPI(t *testing.T) {
	rec := httptest.NewRecorder()
	ws.AsyncAPI().ServeHTTP(rec, httptest.NewRequest("GET", "/v1/asyncapi.json", nil))
	var doc struct {
		AsyncAPI   string
		Components json.RawMessage
		Channels   map[string]struct{ Messages map[string]any }
	}
	if err := json.Unmarshal(rec.Body.Bytes(), &doc); err != nil || doc.AsyncAPI != "3.0.0" {
		t.Fatalf("the document: %v, version %q", err, doc.AsyncAPI)
	}
	var parts struct{ Schemas json.RawMessage }
	if err := json.Unmarshal(doc.Components, &parts); err != nil {
		t.Fatal(err)
	}
	// The schemas are of the dialect that OpenAPI shares.
	spec, err := openapi3.NewLoader().LoadFromData([]byte(
		`{"openapi":"3.0.3","info":{"title":"x","version":"1"},"paths":{},"components":{"schemas":` + string(parts.Schemas) + `}}`))
	if err != nil {
		t.Fatal(err)
	}
	for typ := wire.Hello; typ <= wire.Skip; typ++ {
		_, client := doc.Channels["socket"].Messages["client_"+typ.String()]
		_, node := doc.Channels["socket"].Messages["node_"+typ.String()]
		if client != (typ < wire.Welcome) || node != (typ >= wire.Welcome || typ.Answers()) {
			t.Errorf("%s: described for the client %v, for the node %v", typ, client, node)
		}
	}
	var samples [][]string
	guides, err := filepath.Glob("../docs/guides/*.md")
	if err != nil || len(guides) == 0 {
		t.Fatalf("found no guides: %v", err)
	}
	for _, page := range append(guides, "../docs/reference/websocket-api.md") {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		samples = append(samples, regexp.MustCompile("(?s)```json (client|node)\n(.*?)\n```").FindAllStringSubmatch(string(text), -1)...)
	}
	for _, m := range samples {
		frames := []json.RawMessage{json.RawMessage(m[2])}
		if strings.HasPrefix(m[2], "[") {
			if err := json.Unmarshal([]byte(m[2]), &frames); err != nil {
				t.Fatal(err)
			}
		}
		for _, frame := range frames {
			var v map[string]any
			if err := json.Unmarshal(frame, &v); err != nil {
				t.Fatal(err)
			}
			name, _ := v["type"].(string)
			s := spec.Components.Schemas[m[1]+"_"+name]
			if s == nil {
				t.Errorf("no schema for %s %s", m[1], name)
				continue
			}
			if err := s.Value.VisitJSON(v); err != nil {
				t.Errorf("%s: %v", frame, err)
			}
		}
	}
	for _, frame := range []string{
		`{"type":"create","id":"018f3c5e-7b1a-7000-8000-000000000001","conv":"r","kind":"channel","members_max":10001}`,
		`{"type":"members","id":"018f3c5e-7b1a-7000-8000-000000000001","conv":"r","changes":[]}`,
		`{"type":"history","conv":"r","limit":201}`,
		`{"type":"subscribe","conv":"r","from":0}`,
		`{"type":"proof","conv":"r","seq":0}`,
		`{"type":"hello","version":2}`,
	} {
		var v map[string]any
		if err := json.Unmarshal([]byte(frame), &v); err != nil {
			t.Fatal(err)
		}
		d := wire.NewDecoder(frame)
		d.Next()
		req, refused := d.Request(new(wire.SendRequest))
		if described := spec.Components.Schemas["client_"+req.Type().String()].Value.VisitJSON(v); refused == nil || described == nil {
			t.Errorf("%s: the node says %v and the document %v, want both to refuse it", frame, refused, described)
		}
	}
	if len(samples) < 20 {
		t.Errorf("only %d samples", len(samples))
	}
}
