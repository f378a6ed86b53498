// Package conform validates HTTP traffic against api/openapi.json, and WebSocket frames against ws/asyncapi.json.
//
// It is stricter than the documents: they allow unknown fields, so that generated clients work with later versions, but here a field
// of a response or frame that is not described is an error.
package conform

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"sync"

	"github.com/getkin/kin-openapi/openapi3"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// Document decodes a JSON file of the repository. The embedded copies are out of reach, because their packages' tests import this one.
func Document(path string) (doc map[string]any) {
	for dir := must(os.Getwd()); ; dir = filepath.Dir(dir) {
		text, err := os.ReadFile(filepath.Join(dir, path))
		if err == nil || dir == filepath.Dir(dir) {
			err = errors.Join(err, json.Unmarshal(text, &doc))
			return must(doc, err)
		}
	}
}

// Walk calls visit for every object in a decoded JSON value.
func Walk(path string, value any, visit func(path string, object map[string]any)) {
	switch v := value.(type) {
	case map[string]any:
		visit(path, v)
		for key, child := range v {
			Walk(path+"/"+key, child, visit)
		}
	case []any:
		for i, child := range v {
			Walk(fmt.Sprint(path, "/", i), child, visit)
		}
	}
}

// load loads an OpenAPI document. If strict, it forbids unknown fields in every object that lists its fields.
func load(doc map[string]any, strict bool) *openapi3.T {
	Walk("", doc, func(_ string, schema map[string]any) {
		if strict && schema["properties"] != nil && schema["additionalProperties"] == nil {
			schema["additionalProperties"] = false
		}
	})
	loaded := must(openapi3.NewLoader().LoadFromData(must(json.Marshal(doc))))
	return must(loaded, loaded.Validate(context.Background()))
}

var patterns sync.Map

// compile caches the patterns, which the validator would otherwise compile for every value.
func compile(pattern string) (openapi3.RegexMatcher, error) {
	compiled, ok := patterns.Load(pattern)
	if !ok {
		compiled, _ = patterns.LoadOrStore(pattern, regexp.MustCompile(pattern))
	}
	return compiled.(*regexp.Regexp), nil
}

var schemaOptions = []openapi3.SchemaValidationOption{
	openapi3.MultiErrors(),
	openapi3.SetSchemaRegexCompiler(compile),
	openapi3.SetSchemaErrorMessageCustomizer(func(e *openapi3.SchemaError) string { return fmt.Sprintf("%v: %s", e.JSONPointer(), e.Reason) }),
}

// The schemas of the frames are in the dialect that AsyncAPI shares with OpenAPI. They are loaded at startup, so that loading
// does not delay a reader whose timing is under test.
var frameSchemas = func() openapi3.Schemas {
	if must(os.Getwd()) == "/" { // the test binary runs as the media process of a node, and validates nothing
		return nil
	}
	type object = map[string]any
	schemas := Document("ws/asyncapi.json")["components"].(object)["schemas"]
	return load(object{
		"openapi": "3.0.3", "info": object{"title": "frames", "version": "1"}, "paths": object{}, "components": object{"schemas": schemas},
	}, true).Components.Schemas
}()

// Frame validates a text frame, which holds one object or an array of them. The sender is "client" or "node".
func Frame(sender string, text []byte) error {
	var value any
	if err := json.Unmarshal(text, &value); err != nil {
		return err
	}
	objects, ok := value.([]any)
	if !ok {
		objects = []any{value}
	}
	for _, object := range objects {
		fields, _ := object.(map[string]any)
		name := fmt.Sprint(sender, "_", fields["type"])
		schema := frameSchemas[name]
		if schema == nil {
			return fmt.Errorf("ws/asyncapi.json has no schema %s: %.500s", name, text)
		}
		if err := schema.Value.VisitJSON(object, schemaOptions...); err != nil {
			return fmt.Errorf("the frame violates %s in ws/asyncapi.json: %w\n%.500s", name, err, text)
		}
	}
	return nil
}
