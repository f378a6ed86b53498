package ws_test

import (
	"encoding/json"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/conform"
	"github.com/chatnode/chatnode/wire"
	"github.com/chatnode/chatnode/ws"
)

// TestAsyncAPI checks that the served document describes every frame type, and that
// the samples in the WebSocket API reference and the guides match its schemas.
func TestAsyncAPI(t *testing.T) {
	rec := httptest.NewRecorder()
	ws.AsyncAPI().ServeHTTP(rec, httptest.NewRequest("GET", "/v1/asyncapi.json", nil))
	var doc struct {
		AsyncAPI string
		Channels map[string]struct{ Messages map[string]any }
	}
	if err := json.Unmarshal(rec.Body.Bytes(), &doc); err != nil || doc.AsyncAPI != "3.0.0" {
		t.Fatalf("the document: %v, version %q", err, doc.AsyncAPI)
	}
	for typ := wire.Hello; typ <= wire.ClosePoll; typ++ {
		_, client := doc.Channels["socket"].Messages["client_"+typ.String()]
		_, node := doc.Channels["socket"].Messages["node_"+typ.String()]
		if client != typ.IsRequest() || node != (!typ.IsRequest() || typ.Answers()) {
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
		if err := conform.Frame(m[1], []byte(m[2])); err != nil {
			t.Error(err)
		}
	}
	for _, frame := range []string{
		`{"type":"create","id":"018f3c5e-7b1a-7000-8000-000000000001","conv":"r","kind":"channel","members_max":100001}`,
		`{"type":"members","id":"018f3c5e-7b1a-7000-8000-000000000001","conv":"r","changes":[]}`,
		`{"type":"history","conv":"r","limit":201}`,
		`{"type":"subscribe","conv":"r","from":0}`,
		`{"type":"proof","conv":"r","seq":0}`,
		`{"type":"hello","version":2}`,
	} {
		d := wire.NewDecoder(frame)
		d.Next()
		_, refused := d.Request(new(wire.SendRequest))
		if described := conform.Frame("client", []byte(frame)); refused == nil || described == nil {
			t.Errorf("%s: the node says %v and the document %v, want both to refuse it", frame, refused, described)
		}
	}
	if len(samples) < 20 {
		t.Errorf("only %d samples", len(samples))
	}
}
