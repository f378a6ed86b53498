package conform

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/getkin/kin-openapi/openapi3filter"
	"github.com/getkin/kin-openapi/routers"
	"github.com/getkin/kin-openapi/routers/gorillamux"
)

var (
	requests  = sync.OnceValue(func() routers.Router { return newRouter(false) })
	responses = sync.OnceValue(func() routers.Router { return newRouter(true) })
)

func newRouter(strict bool) routers.Router {
	doc := Document("api/openapi.json")
	delete(doc, "servers") // match any host
	return must(gorillamux.NewRouter(load(doc, strict)))
}

// Operation returns the ID of the operation that r calls, or "" if none is described.
func Operation(r *http.Request) string {
	route, _, err := responses().FindRoute(r)
	if err != nil {
		return ""
	}
	return route.Operation.OperationID
}

func input(router routers.Router, r *http.Request) (*openapi3filter.RequestValidationInput, error) {
	route, params, err := router.FindRoute(r)
	if err != nil {
		return nil, err
	}
	for name, escaped := range params {
		if params[name], err = url.PathUnescape(escaped); err != nil {
			return nil, err
		}
	}
	return &openapi3filter.RequestValidationInput{Request: r, PathParams: params, Route: route, Options: &openapi3filter.Options{
		AuthenticationFunc: openapi3filter.NoopAuthenticationFunc, IncludeResponseStatus: true, MultiError: true,
		RegexCompiler: compile, SchemaValidationOptions: schemaOptions,
	}}, nil
}

func isJSON(h http.Header) bool {
	media, _, _ := mime.ParseMediaType(h.Get("Content-Type"))
	return strings.HasSuffix(media, "json")
}

// Request validates a request that had the given body. It ignores a body that is not JSON.
func Request(r *http.Request, body string) error {
	r = r.Clone(r.Context())
	r.Body = io.NopCloser(strings.NewReader(body))
	in, err := input(requests(), r)
	if err != nil {
		return err
	}
	in.Options.ExcludeRequestBody = body != "" && !isJSON(r.Header)
	return openapi3filter.ValidateRequest(r.Context(), in)
}

// Response validates the status, headers and content type of a response, and its body if that is JSON.
func Response(r *http.Request, res *http.Response, body []byte) error {
	if err := checkResponse(r, res, body); err != nil {
		return fmt.Errorf("response %d to %s %s violates api/openapi.json: %w\n%.500s", res.StatusCode, r.Method, r.URL.Path, err, body)
	}
	return nil
}

func checkResponse(r *http.Request, res *http.Response, body []byte) error {
	in, err := input(responses(), r)
	if err != nil {
		return err
	}
	described := in.Route.Operation.Responses.Status(res.StatusCode)
	if described == nil && res.StatusCode >= http.StatusBadRequest {
		described = in.Route.Operation.Responses.Default()
	}
	if described == nil {
		return fmt.Errorf("the status %d is not described", res.StatusCode)
	}
	content, media := described.Value.Content, res.Header.Get("Content-Type")
	if (len(content) > 0 || len(body) > 0) && content.Get(media) == nil {
		return fmt.Errorf("the content type %q is not described", media)
	}
	in.Options.ExcludeResponseBody = !isJSON(res.Header) || r.Method == http.MethodHead
	in.Request = &http.Request{Method: http.MethodGet} // the validator would skip the headers of a response to HEAD
	out := &openapi3filter.ResponseValidationInput{RequestValidationInput: in, Status: res.StatusCode, Header: res.Header, Options: in.Options}
	out.SetBodyBytes(body)
	if len(body) > 0 && res.Header.Get("Content-Encoding") == "gzip" {
		if out.Body, err = gzip.NewReader(out.Body); err != nil {
			return err
		}
	}
	return openapi3filter.ValidateResponse(r.Context(), out)
}

var schemas = sync.OnceValue(func() openapi3.Schemas { return load(Document("api/openapi.json"), true).Components.Schemas })

// Schema validates JSON against a named schema. It is for the data of server-sent events, which OpenAPI 3.0 cannot link to a response.
func Schema(name string, text []byte) error {
	var value any
	if err := json.Unmarshal(text, &value); err != nil {
		return err
	}
	if err := schemas()[name].Value.VisitJSON(value, schemaOptions...); err != nil {
		return fmt.Errorf("the value violates %s in api/openapi.json: %w\n%.500s", name, err, text)
	}
	return nil
}

// Transport fails a test if the response of a described operation is invalid. Bodies that are not JSON are still streamed.
type Transport struct {
	*http.Transport
	TB        testing.TB
	Succeeded sync.Map // the keys are the IDs of the operations that have returned a valid response with a status below 400
}

// RoundTrip implements [http.RoundTripper].
func (t *Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	res, err := t.Transport.RoundTrip(r)
	operation := Operation(r)
	if err != nil || operation == "" {
		return res, err
	}
	var body []byte
	if isJSON(res.Header) {
		defer res.Body.Close()
		if body, err = io.ReadAll(res.Body); err != nil {
			return nil, err
		}
		res.Body = io.NopCloser(bytes.NewReader(body))
	}
	if err := Response(r, res, body); err != nil {
		t.TB.Error(err)
	} else if res.StatusCode < http.StatusBadRequest {
		t.Succeeded.Store(operation, true)
	}
	return res, nil
}
