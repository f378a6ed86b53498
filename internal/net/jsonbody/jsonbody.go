// Package jsonbody decodes the JSON bodies of HTTP requests. Its errors have the code [chat.Invalid] or [chat.InvalidUTF8], and name the faulty field.
package jsonbody

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/ops/spelling"
)

// UTF8 returns a body without its byte order mark. It rejects all encodings but UTF-8, whose bytes a JSON decoder would silently replace.
func UTF8(body []byte) ([]byte, error) {
	if !utf8.Valid(body) || bytes.IndexByte(body, 0) >= 0 {
		return nil, chat.E("http", chat.InvalidUTF8, "the request body is not UTF-8 text (it may be Windows-1252, UTF-16 or compressed): send it as UTF-8", nil)
	}
	return bytes.TrimPrefix(body, []byte("\ufeff")), nil
}

// Strict decodes one JSON object into a struct, and rejects unknown fields. The example appears in the error for any other kind of body.
func Strict(body []byte, into any, example string) error {
	d := json.NewDecoder(bytes.NewReader(body))
	d.DisallowUnknownFields()
	return decode(d, into, example)
}

// Lenient is for routes that were released without rejecting unknown fields. It returns the names of those fields, but fails if ignoring
// one would probably change the meaning of the request. If the route uses only some of the struct's fields, `used` lists them.
func Lenient(body []byte, into any, example string, used ...string) (unknown []string, err error) {
	if err := decode(json.NewDecoder(bytes.NewReader(body)), into, example); err != nil {
		return nil, err
	}
	if len(used) == 0 {
		used = fieldsOf(reflect.TypeOf(into).Elem())
	}
	given := make([]json.RawMessage, len(used))
	for _, m := range membersOf(body) {
		switch i := slices.IndexFunc(used, func(field string) bool { return strings.EqualFold(field, m.name) }); {
		case i < 0 && spelling.Resembles(m.name, "dry_run") && string(m.value) != "false" && string(m.value) != "null":
			return nil, invalid(nil, "this route has no dry run; omit the field %.64q to make the change", m.name)
		case i < 0:
			unknown = append(unknown, m.name)
		case used[i] == "disabled" && string(m.value) == "null": // it would enable the user
			return nil, invalid(nil, "the field disabled must be true or false")
		case given[i] != nil && !bytes.Equal(given[i], m.value):
			return nil, invalid(nil, "the request body has two values for the field %q", used[i])
		default:
			given[i] = m.value
		}
	}
	for i, field := range used {
		if given[i] != nil && string(given[i]) != "null" {
			continue
		}
		for _, name := range unknown {
			if spelling.Resembles(name, field) {
				return nil, invalid(nil, "the request body has the unknown field %.64q; did you mean %q?", name, field)
			}
			if opposes(name, field) {
				return nil, invalid(nil, "the request body has the unknown field %.64q; use %q, which means the opposite", name, field)
			}
		}
	}
	return unknown, nil
}

func decode(d *json.Decoder, into any, example string) error {
	err := d.Decode(into)
	if err == nil {
		if _, err := d.Token(); !errors.Is(err, io.EOF) {
			return invalid(nil, "the request body must contain only one JSON object")
		}
		return nil
	}
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok && wrong.Field != "" {
		if wrong.Type.Kind() == reflect.Slice && wrong.Type.Elem().Kind() != reflect.Uint8 {
			return invalid(err, "the field %.64s must be an array", wrong.Field)
		}
		return invalid(err, "the field %.64s must have the type %s", wrong.Field, wrong.Type)
	}
	if _, field, ok := strings.Cut(err.Error(), "unknown field "); ok {
		return invalid(err, "the request body has the unknown field %.64s", field)
	}
	if _, other := errors.AsType[*json.UnmarshalTypeError](err); other {
		return invalid(err, "the request body must be a JSON object, such as %s", example)
	}
	return invalid(err, "the request body must be a JSON object, such as %s (%.200s)", example, err.Error())
}

func invalid(cause error, format string, args ...any) error {
	return chat.E("http", chat.Invalid, fmt.Sprintf(format, args...), cause)
}

// fieldsOf returns the JSON names of a struct's fields.
func fieldsOf(t reflect.Type) (names []string) {
	for _, f := range reflect.VisibleFields(t) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" && name != "-" {
			names = append(names, name)
		}
	}
	return names
}

type member struct {
	name  string
	value json.RawMessage
}

// membersOf returns the members of a valid JSON object, including repeated ones.
func membersOf(object []byte) (members []member) {
	d := json.NewDecoder(bytes.NewReader(object))
	for _, err := d.Token(); err == nil && d.More(); {
		var m member
		name, _ := d.Token() // Decode reports the same error
		m.name, _ = name.(string)
		err = d.Decode(&m.value)
		members = append(members, m)
	}
	return members
}
