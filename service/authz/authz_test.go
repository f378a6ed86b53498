package authz

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/wire"
)

func TestEveryFrameHasARule(t *testing.T) {
	for frame := wire.Hello; frame < wire.Welcome; frame++ {
		if Frame(frame).kind == nobody {
			t.Errorf("the frame %s is not classified: list it in frames.go", frame)
		}
	}
}

// The server does not start with a route that has no row. This test finds the rows that have no route, and those that repeat one.
func TestEveryRowIsADocumentedRoute(t *testing.T) {
	source, err := os.ReadFile("../../api/openapi.json")
	if err != nil {
		t.Fatal(err)
	}
	var doc struct {
		Paths map[string]map[string]json.RawMessage
	}
	if err := json.Unmarshal(source, &doc); err != nil {
		t.Fatal(err)
	}
	seen := make(map[endpoint]bool)
	for path, operations := range doc.Paths {
		for method := range operations {
			seen[endpoint{strings.ToUpper(method), strings.NewReplacer("{", ":", "}", "").Replace(path)}] = false
		}
	}
	undocumented := []string{"/scim/v2*", "/v1/ws", "/v1/asyncapi.json", "/v1/frontends/moved", admin + "probe"}
	for _, r := range routes {
		for method := range strings.FieldsSeq(r.methods) {
			e := endpoint{method, r.path}
			repeated, documented := seen[e]
			if repeated || !documented && !slices.Contains(undocumented, r.path) && e != (endpoint{"POST", file}) { // tus's method override
				t.Errorf("%s %s is listed twice, or is not in the OpenAPI document", method, r.path)
			}
			seen[e] = true
		}
	}
}

func TestUnknownRouteAcceptsNobody(t *testing.T) {
	rule, ok := Route("GET", "/v1/unknown")
	if ok || rule.Public() || rule.Check(&auth.Principal{User: "ann", Admin: true, Roles: auth.RoleApp}) == nil {
		t.Error("a route without a row accepts a caller")
	}
}
