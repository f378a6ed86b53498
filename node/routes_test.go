package node

import (
	"encoding/json"
	"flag"
	"maps"
	"net/http"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/service/authz"
	"github.com/chatnode/chatnode/web"
)

var updateOpenAPI = flag.Bool("update", false, "add the operations of new routes to api/openapi.json")

const openAPIFile = "../api/openapi.json"

var pathParameter = regexp.MustCompile(`:(\w+)`)

func startForRoutes(t *testing.T) *Node {
	t.Helper()
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas = 1, 1
	return start(t, c)
}

// A route that chooses its own steps, or that another package serves, could declare a rule without enforcing it.
func TestRoutesRequireATokenUnlessPublic(t *testing.T) {
	t.Parallel()
	n := startForRoutes(t)
	defer n.Stop(t.Context())
	client := &http.Client{Transport: new(http.Transport)}
	defer client.CloseIdleConnections()
	for _, e := range n.clients.api.Endpoints() {
		if e.Rule.Public() {
			continue
		}
		r, err := http.NewRequestWithContext(t.Context(), e.Method, n.addrs.ClientURL()+pathParameter.ReplaceAllString(e.Path, "1"), nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Host = "chat.example.org" // metrics need no token at a loopback address
		res, err := client.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		res.Body.Close()
		if res.StatusCode != http.StatusUnauthorized {
			t.Errorf("%s %s returns status %d without a token, want 401", e.Method, e.Path, res.StatusCode)
		}
	}
}

// The Ingress lists paths, so it would hide a new route.
func TestIngressPublishesAllRoutesButMetrics(t *testing.T) {
	t.Parallel()
	n := startForRoutes(t)
	defer n.Stop(t.Context())
	ingress, err := os.ReadFile("../deploy/kubernetes/ingress/ingress.yaml")
	if err != nil {
		t.Fatal(err)
	}
	rules := regexp.MustCompile(`path: (\S+), pathType: (\w+)`).FindAllStringSubmatch(string(ingress), -1)
	for _, e := range n.clients.api.Endpoints() {
		published := slices.ContainsFunc(rules, func(rule []string) bool {
			return e.Path == rule[1] || rule[2] != "Exact" && strings.HasPrefix(e.Path, strings.TrimSuffix(rule[1], "/")+"/")
		})
		if published == (e.Path == "/metrics") {
			t.Errorf("the Ingress publishes %s: %v", e.Path, published)
		}
	}
}

// needsOperation reports whether the OpenAPI document must describe an endpoint.
func needsOperation(e api.Endpoint) bool {
	others := append([]string{"/metrics", "/healthz", "/readyz", "/scim/v2*", "/v1/ws", "/v1/asyncapi.json", "/v1/admin/probe"}, web.Paths()...)
	override := e.Method == http.MethodPost && e.Path == "/v1/files/:conv/:file" // tus's method override
	return e.Method != http.MethodHead && !override && !slices.Contains(others, e.Path)
}

// TestOpenAPIFollowsTheRoutes compares the document's operations with the declarations. With -update, it adds the missing operations.
func TestOpenAPIFollowsTheRoutes(t *testing.T) {
	t.Parallel()
	n := startForRoutes(t)
	defer n.Stop(t.Context())
	doc, err := openapi3.NewLoader().LoadFromData(api.OpenAPI())
	if err != nil {
		t.Fatal(err)
	}
	operations := make(map[string]*openapi3.Operation)
	for path, item := range doc.Paths.Map() {
		for method, op := range item.Operations() {
			operations[method+" "+path] = op
		}
	}
	initialize := api.Endpoint{Method: http.MethodPost, Path: InitPath, Rule: authz.FullAdmin} // only a node that waits for a cluster serves it
	text := string(api.OpenAPI())
	for _, e := range append(n.clients.api.Endpoints(), initialize) {
		name := e.Method + " " + pathParameter.ReplaceAllString(e.Path, "{$1}")
		switch op := operations[name]; {
		case op != nil:
			checkOperation(t, e, op)
		case !needsOperation(e):
		case *updateOpenAPI:
			text = withOperation(t, text, e)
		default:
			t.Errorf("api/openapi.json does not describe %s: run make generate", name)
		}
		delete(operations, name)
	}
	for _, name := range slices.Sorted(maps.Keys(operations)) {
		t.Errorf("api/openapi.json describes %s, which does not exist", name)
	}
	if *updateOpenAPI {
		if err := os.WriteFile(openAPIFile, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func checkOperation(t *testing.T, e api.Endpoint, op *openapi3.Operation) {
	t.Helper()
	public := op.Security != nil && len(*op.Security) == 0
	if public != e.Rule.Public() && e.Path != "/v1/logout" { // its handler checks either a bearer token or a refresh token
		t.Errorf("%s %s: api/openapi.json and the route's rule disagree on whether it needs a token", e.Method, e.Path)
	}
	for _, name := range e.Query {
		// The views of the history share their parameters, and the document describes these two only for the list of messages.
		shared := (name == "time" || name == "view") && slices.Contains([]string{"timeline", "answers", "reacted", "pins", "thread"}, path.Base(e.Path))
		if op.Parameters.GetByInAndName("query", name) == nil && !shared {
			t.Errorf("%s %s: api/openapi.json does not describe the query parameter %s", e.Method, e.Path, name)
		}
	}
}

// operationOf returns what follows from a declaration. TestOperationsAreDescribed fails until the texts and the tag are filled in.
func operationOf(e api.Endpoint) map[string]any {
	type object = map[string]any
	id := strings.ToLower(e.Method)
	for _, word := range regexp.MustCompile(`\w+`).FindAllString(strings.TrimPrefix(e.Path, "/v1"), -1) {
		id += strings.ToUpper(word[:1]) + word[1:]
	}
	parameters := []object{}
	for _, match := range pathParameter.FindAllStringSubmatch(e.Path, -1) {
		parameters = append(parameters, object{"name": match[1], "in": "path", "required": true, "schema": object{"type": "string"}})
	}
	for _, name := range e.Query {
		parameters = append(parameters, object{"name": name, "in": "query", "schema": object{"type": "string"}})
	}
	body := object{"application/json": object{"schema": object{"type": "object", "properties": object{}}}}
	op := object{
		"operationId": id, "tags": []string{}, "summary": "", "description": "", "parameters": parameters,
		"responses": object{"200": object{"description": "The request succeeded.", "content": body}, "default": object{"$ref": "#/components/responses/Error"}},
	}
	if slices.Contains([]string{http.MethodPost, http.MethodPut, http.MethodPatch}, e.Method) {
		op["requestBody"] = object{"required": true, "content": body}
	}
	if e.Rule.Public() {
		op["security"] = []object{}
	}
	return op
}

// withOperation adds an endpoint to the document. It edits the text, which internal/wiregen has indented, to keep the order of the keys.
func withOperation(t *testing.T, text string, e api.Endpoint) string {
	t.Helper()
	op, err := json.MarshalIndent(operationOf(e), "   ", " ")
	if err != nil {
		t.Fatal(err)
	}
	path := "\n  \"" + pathParameter.ReplaceAllString(e.Path, "{$1}") + "\": {\n"
	added := path + `   "` + strings.ToLower(e.Method) + `": ` + string(op)
	if strings.Contains(text, path) {
		return strings.Replace(text, path, added+",\n", 1)
	}
	const endOfPaths = "\n },\n \"components\": {"
	return strings.Replace(text, endOfPaths, ","+added+"\n  }"+endOfPaths, 1)
}

func TestGeneratedOperationsAreValid(t *testing.T) {
	t.Parallel()
	endpoints := []api.Endpoint{
		{Method: http.MethodPut, Path: "/v1/example/:name", Rule: authz.FullAdmin},
		{Method: http.MethodGet, Path: "/v1/example/:name", Rule: authz.Anyone, Query: []string{"page"}},
	}
	text := string(api.OpenAPI())
	for _, e := range endpoints {
		text = withOperation(t, text, e)
	}
	doc, err := openapi3.NewLoader().LoadFromData([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	item := doc.Paths.Value("/v1/example/{name}")
	if err := item.Validate(t.Context()); err != nil {
		t.Error(err)
	}
	for _, e := range endpoints {
		checkOperation(t, e, item.GetOperation(e.Method))
	}
}
