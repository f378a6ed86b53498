package wire

import (
	"cmp"

	"github.com/chatnode/chatnode/chat"
)

// Request is a client frame: a pointer to one of the structs whose names end in Request.
type Request interface {
	Type() Type
	Head() *Header
	// Check says what the request lacks or has too much of, and fills in defaults.
	Check() error
	appendFields(dst []byte) []byte
}

// Header is what requests have in common. On its own it stands for a request of an unknown type.
type Header struct {
	Ref      uint64        // 0 for none
	Conv     chat.ConvID   // of requests about one conversation
	ID       chat.ClientID // of requests that append an entry
	Capitals chat.Capitals // of ID

	given fieldSet // fields that a decoded frame had, even as zero
	stray fieldSet // those of them that had a value and do not belong to its type
}

// Type implements [Request].
func (*Header) Type() Type { return Unknown }

// Head implements [Request].
func (h *Header) Head() *Header { return h }

func (*Header) appendFields(dst []byte) []byte { return dst }

// AppendRequest appends a client frame without checking it.
func AppendRequest(dst []byte, req Request) []byte {
	return append(req.appendFields(begin(dst, req.Type(), req.Head().Ref)), '}')
}

// Request reads and checks the next object as a client frame. It returns what it could read even with an error, which
// is a [*chat.Error].
//
// A send costs no allocation: it is read into send, and its strings point into the frame. Any other request owns its
// memory and may be kept.
func (d *Decoder) Request(send *SendRequest) (Request, error) {
	// An object that does not begin with its type is read as a send, and once more if that was wrong.
	start := d.p
	req, err := d.request(Unknown, send)
	switch {
	case d.typ == Unknown || d.typ >= Welcome:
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

// ReadBody reads a whole HTTP body as a request of type t. The caller completes and checks it.
func ReadBody(t Type, body string) (Request, error) {
	d := NewDecoder(body)
	if d.p.peek() != '{' {
		return nil, invalid("the request body must be a single JSON object")
	}
	d.Next()
	return d.request(t, new(SendRequest))
}

// request reads an object as the type t, or else as the type that it begins with.
func (d *Decoder) request(t Type, send *SendRequest) (req Request, err error) {
	var o members
	d.begin(&o)
	if t = cmp.Or(t, d.typ); t == Unknown || t >= Welcome {
		t = Send
	}
	d.copies = t != Send
	if t == Send {
		*send, req = SendRequest{}, send
	} else {
		req = newRequest(t)
	}
	d.readRequest(&o, req)
	req.Head().given = o.seen
	return req, d.result()
}

// requestHeader reads a field that is not one of the request's own.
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
		d.readStray(o, h)
	}
}
