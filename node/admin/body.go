package admin

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/jsonbody"
)

const (
	opBody          = "read request"
	loggedFieldsMax = 8
)

// decodeStrict decodes an optional JSON object, and rejects unknown fields. Every new route uses it.
func decodeStrict(r *http.Request, into any, example string) error {
	body, err := readBody(r)
	if err != nil || len(body) == 0 {
		return err
	}
	return jsonbody.Strict(body, into, example)
}

// bodyShape describes the request body of a route that was released without rejecting unknown fields.
type bodyShape struct {
	example  string
	valid    func() bool // checks the decoded request; may be nil
	used     []string    // the fields that the route uses; nil means all
	optional bool        // the body may be empty
}

// decode decodes a request body with [jsonbody.Lenient], and logs the names of the fields that it ignores.
func (a *admin) decode(r *http.Request, into any, shape bodyShape) error {
	body, err := readBody(r)
	if err != nil || len(body) == 0 && shape.optional {
		return err
	}
	unknown, err := jsonbody.Lenient(body, into, shape.example, shape.used...)
	if err != nil {
		return err
	}
	if shape.valid != nil && !shape.valid() {
		return chat.E(opBody, chat.Invalid, "the body must be "+shape.example, nil)
	}
	if len(unknown) > 0 && callerOf(r).User != "" { // anonymous callers must not fill the log
		a.Logger.Warn("ignored unknown fields in an admin request", "path", r.URL.Path, "caller", callerOf(r).User,
			"fields", fmt.Sprintf("%.64q", unknown[:min(len(unknown), loggedFieldsMax)]))
	}
	return nil
}

// readBody returns the request body as UTF-8, without surrounding whitespace.
func readBody(r *http.Request) ([]byte, error) {
	body, err := io.ReadAll(r.Body)
	if large, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return nil, chat.E(opBody, chat.Invalid, fmt.Sprintf("the request body exceeds the limit of %d bytes", large.Limit), err)
	}
	if err != nil {
		return nil, chat.E(opBody, chat.Invalid, "the request body could not be read; check its length and transfer encoding", err)
	}
	body, err = jsonbody.UTF8(body)
	return bytes.TrimSpace(body), err
}
