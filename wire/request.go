package wire

import (
	"cmp"

	"github.com/chatnode/chatnode/chat"
)

// Request is a frame sent by a client. It is a pointer to one of the structs in this package whose names end in Request.
type Request interface {
	Type() Type
	Head() *Header
	// Check validates the request and fills in default values.
	Check() error
	appendFields(dst []byte) []byte
}

// Header contains the fields that all requests share. A bare Header represents a request of an unknown type.
type Header struct {
	Ref      uint64        // a number that the server copies into the response, or 0 for none
	Conv     chat.ConvID   // the conversation, if the request is about one
	ID       chat.ClientID // the idempotency key of a request that appends an entry or changes a setting
	Capitals chat.Capitals // records which digits of ID the client wrote in uppercase

	given fieldSet // the fields that were present in the decoded frame, even with a zero value
	stray fieldSet // the nonzero fields that belong to a different request type
}

// Type implements [Request].
func (*Header) Type() Type { return Unknown }

// Head implements [Request].
func (h *Header) Head() *Header { return h }

func (*Header) appendFields(dst []byte) []byte { return dst }

// AppendRequest appends a client frame to dst without validating it.
func AppendRequest(dst []byte, req Request) []byte {
	return append(req.appendFields(begin(dst, req.Type(), req.Head().Ref)), '}')
}

// Request decodes and validates the next object as a client frame. If it fails, it returns a [*chat.Error] together with the
// fields that it could decode, so that the caller can respond to the request's ref.
//
// A send request is decoded into the parameter `send` without allocating, and its strings share memory with the frame. Any
// other request owns its memory and may be retained.
func (d *Decoder) Request(send *SendRequest) (Request, error) {
	// An object whose first field is not its type is decoded as a send, and decoded again if it turns out to be another type.
	start := d.p
	req, err := d.request(Unknown, send)
	switch {
	case !d.typ.IsRequest():
		h := req.Head()
		if !h.given.has(fType) {
			return h, cmp.Or(err, invalid("the type field is required"))
		}
		return h, cmp.Or[error](err, chat.E("decode", chat.UnknownType, "unknown request type; GET /v1/asyncapi.json lists the frame types", nil))
	case d.typ != req.Type():
		d.p = start
		req, err = d.request(d.typ, send)
	}
	if err != nil {
		return req, err
	}
	return req, req.Check()
}

// ReadBody decodes an HTTP request body as a request of type t. The caller must fill in the fields that come from the URL and
// the headers, and then call Check.
func ReadBody(t Type, body string) (Request, error) {
	d := NewDecoder(body)
	if d.p.peek() != '{' {
		return nil, invalid("the request body must be a single JSON object")
	}
	d.Next()
	return d.request(t, new(SendRequest))
}

// request decodes an object as type t. If t is Unknown, it uses the type in the object's first field.
func (d *Decoder) request(t Type, send *SendRequest) (req Request, err error) {
	var o members
	d.begin(&o)
	if t = cmp.Or(t, d.typ); !t.IsRequest() {
		t = Send
	}
	d.copies, d.reading, d.resembled, d.anonymous = t != Send, t, fieldSet{}, false
	if t == Send {
		*send, req = SendRequest{}, send
	} else {
		req = newRequest(t)
	}
	d.readRequest(&o, req)
	if d.resembled != (fieldSet{}) {
		d.refuseMisspelled(&o.seen)
	}
	if d.anonymous && t == Send && send.Poll != nil {
		d.refuse("a poll", "cannot be anonymous, because everyone who can read it can list its voters; remove that field")
	}
	req.Head().given = o.seen
	return req, d.result()
}

// requestHeader reads a field that the request type itself does not define.
func (d *Decoder) requestHeader(o *members, h *Header) {
	switch o.key {
	case "type":
		if o.given(d, fType) {
			d.typ = parseType(d.view(o.key))
		}
	case "ref":
		if o.given(d, fRef) {
			h.Ref = d.uint(o.key)
		}
	case "conv":
		if o.given(d, fConv) {
			h.Conv = chat.ConvID(d.string(o.key))
		}
	case "id":
		if o.given(d, fID) {
			h.ID, h.Capitals = d.clientID(o.key)
		}
	default:
		d.noteUnknown(o.key)
		d.noteAnonymous(o.key)
		d.readStray(o, h)
	}
}
