package chat

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/chatnode/chatnode/internal/content/portablejson"
)

// Data is custom data: a JSON object that an application attaches to a message, a conversation or a profile. The server stores the
// object without interpreting it. The zero value means that there is no data.
//
// Create a value with [NewData] or [ParseData]. Package encoding/json represents Data as the object itself, not as a string.
type Data string

// EmptyData is an object without fields. Send it to clear the data of a message, a conversation or a profile.
const EmptyData Data = "{}"

// Limits on [Data]. All replicas must agree on them.
const (
	DataBytesMax = 4096 // size without insignificant whitespace
	// DataDepthMax is the maximum nesting depth of objects and arrays, including the data object itself. A frame that contains
	// deeper data would exceed the depth that released clients accept.
	DataDepthMax = 6
)

// NewData encodes v, which must be a struct or a map, as custom data.
func NewData(v any) (Data, error) {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false) // escapes would count towards the size limit
	if err := enc.Encode(v); err != nil {
		return "", Plain("data", Invalid, "the data cannot be encoded as JSON", err)
	}
	return ParseData(b.Bytes())
}

// ParseData validates a JSON object and returns it as custom data. It removes insignificant whitespace and keeps all other bytes, so
// the order of fields and the digits of numbers are preserved.
func ParseData(raw []byte) (Data, error) {
	var b bytes.Buffer
	if err := json.Compact(&b, raw); err != nil {
		return "", Plain("data", Invalid, notAnObject, err)
	}
	d := Data(b.String())
	if code, msg := d.Check(); code != OK {
		return "", Plain("data", code, msg, nil)
	}
	return d, nil
}

const notAnObject = `data must be a JSON object, such as {"order":17}`

// Check returns [OK] if d is empty or is valid custom data. Otherwise it returns an error code and a message that describes the problem.
// All replicas must agree on the result.
func (d Data) Check() (Code, string) {
	switch {
	case d == "":
		return OK, ""
	case len(d) > DataBytesMax:
		return TooLarge, fmt.Sprintf("data has %d bytes, but the limit is %d bytes; keep large values in your application and send their IDs",
			len(d), DataBytesMax)
	case !strings.HasPrefix(string(d), "{") || !json.Valid([]byte(d)):
		return Invalid, notAnObject
	case portablejson.Depth([]byte(d)) > DataDepthMax:
		return Invalid, fmt.Sprintf("the objects and arrays in data must be nested at most %d levels deep", DataDepthMax)
	}
	if err := portablejson.Check([]byte(d)); err != nil {
		return Invalid, "data is invalid: " + err.Error()
	}
	return OK, ""
}

// Decode stores the object in the value that v points to, as [json.Unmarshal] does. It leaves that value unchanged if d is empty.
func (d Data) Decode(v any) error {
	if d == "" {
		return nil
	}
	return json.Unmarshal([]byte(d), v)
}

// MarshalJSON implements [json.Marshaler]. The zero value is encoded as null.
func (d Data) MarshalJSON() ([]byte, error) {
	if d == "" {
		return []byte("null"), nil
	}
	return []byte(d), nil
}

// UnmarshalJSON implements [json.Unmarshaler]. It accepts any JSON value, so call [Data.Check] for input from a user.
func (d *Data) UnmarshalJSON(raw []byte) error {
	var b bytes.Buffer
	if err := json.Compact(&b, raw); err != nil {
		return err
	}
	if *d = Data(b.String()); *d == "null" {
		*d = ""
	}
	return nil
}
