package api

import (
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/conform"
)

// TestDocumentRefusesWhatIsRefused: a request that the document allows is not refused
// for its numbers.
func TestDocumentRefusesWhatIsRefused(t *testing.T) {
	s, _, token := newServer(t, nil)
	ann := newCaller(t, s, token("ann"))
	ann.do("POST", "/v1/conversations", group).want(t, 201, "")
	for _, query := range []string{
		"/proof?seq=0", "/proof?from_size=0", "/proof?seq=1&size=0", "/entries?limit=0", "/entries?limit=201", "/entries?after=-1",
	} {
		path := "/v1/conversations/room" + query
		ann.do("GET", path, "").want(t, 400, chat.Invalid)
		r := httptest.NewRequestWithContext(t.Context(), "GET", "http://node"+path, nil)
		if conform.Operation(r) == "" || conform.Request(r, "") == nil {
			t.Errorf("GET %s is refused, and the document allows it", query)
		}
	}
}

// TestDocumentPromisesWhatIsSent: an info has all that the document says of it.
func TestDocumentPromisesWhatIsSent(t *testing.T) {
	s, _, token := newServer(t, nil)
	ann := newCaller(t, s, token("ann"))
	ann.do("POST", "/v1/conversations", `{"conv":"room","kind":"channel"}`).want(t, 201, "")
	ann.do("PATCH", "/v1/conversations/room", `{"title":"Room","topic":"all","avatar":"x","open":true,"retention_ms":86400000,"slow_ms":1000,"post":"admins"}`,
		headerIdempotency, key()).want(t, 200, "")
	ann.do("POST", "/v1/conversations/room/messages", `{"text":"tea"}`).want(t, 201, "")
	ann.do("PUT", "/v1/conversations/room/messages/3/pin", "", headerIdempotency, key()).want(t, 200, "")
	doc, err := openapi3.NewLoader().LoadFromData(openAPI)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range chat.PermissionFields {
		ann.do("PATCH", "/v1/conversations/room", `{"`+f.Name+`":"members"}`, headerIdempotency, key()).want(t, 200, "")
	}
	ann.do("PATCH", "/v1/conversations/room", `{"listed":true,"policy":"all","data":{"a":1},"archived":true}`,
		headerIdempotency, key()).want(t, 200, "")
	ann.do("PUT", "/v1/conversations/room/restrictions/eve", `{"duration_ms":3600000}`, headerIdempotency, key()).want(t, 200, "")
	got := newCaller(t, s, token("eve")).do("GET", "/v1/conversations/room", "").want(t, 200, "")
	for name := range doc.Components.Schemas["Info"].Value.Properties {
		if _, ok := got.body[name]; !ok {
			t.Errorf("%s is described and not sent: %s", name, got.raw)
		}
	}
}

// TestOperationsAreDescribed checks that every operation has a summary, a description and one declared tag.
func TestOperationsAreDescribed(t *testing.T) {
	doc, err := openapi3.NewLoader().LoadFromData(openAPI)
	if err != nil {
		t.Fatal(err)
	}
	for path, item := range doc.Paths.Map() {
		for method, op := range item.Operations() {
			if op.Summary == "" || op.Description == "" || len(op.Tags) != 1 || doc.Tags.Get(op.Tags[0]) == nil {
				t.Errorf("%s %s has the summary %q, the description %q and the tags %q", method, path, op.Summary, op.Description, op.Tags)
			}
		}
	}
}

// Generators such as openapi-python-client name an inline object after its schema and field, and skip bodies that have only wildcard types.
func TestDocumentSuitsGenerators(t *testing.T) {
	doc, err := openapi3.NewLoader().LoadFromData(openAPI)
	if err != nil {
		t.Fatal(err)
	}
	for name, schema := range doc.Components.Schemas {
		for field, property := range schema.Value.Properties {
			inline := property.Ref == "" && property.Value.Type.Is("object") && property.Value.Title == ""
			for other := range doc.Components.Schemas {
				if inline && strings.EqualFold(other, name+strings.ReplaceAll(field, "_", "")) {
					t.Errorf("%s.%s needs a title, because there is a schema %s", name, field, other)
				}
			}
		}
	}
	check := func(operation string, content openapi3.Content) {
		if (content["*/*"] != nil || content["image/*"] != nil) && content["application/octet-stream"] == nil {
			t.Errorf("%s has a body without a plain media type", operation)
		}
	}
	for _, path := range doc.Paths.Map() {
		for _, op := range path.Operations() {
			if op.RequestBody != nil {
				check(op.OperationID, op.RequestBody.Value.Content)
			}
			for _, response := range op.Responses.Map() {
				check(op.OperationID, response.Value.Content)
			}
		}
	}
}
