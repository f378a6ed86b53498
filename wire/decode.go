package wire

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/chatnode/chatnode/chat"
)

// Decoder iterates over the objects of one frame, which is either a JSON object or an array of objects:
//
//	for d := NewDecoder(frame); d.Next(); {
//		req, err := d.Request(&send)
//	}
//
// If [Decoder.Broken] reports true after an error, the rest of the frame cannot be read. After any other error, decoding
// continues with the next object.
type Decoder struct {
	p     scanner
	count int
	place place
	empty bool // the frame is an empty array, which the next read reports as an error

	// The state of the current object.
	typ    Type  // the value of its "type" field
	wrong  error // the first invalid value
	copies bool  // whether strings must be copied out of the frame

	reading   Type     // the type of request as which the object is decoded
	resembled fieldSet // see [Decoder.noteUnknown]
	anonymous bool     // see [Decoder.noteAnonymous]
}

type place uint8

const (
	atStart place = iota
	inArray
	atEnd
)

// NewDecoder returns a Decoder for one frame. Decoded strings may share memory with frame.
func NewDecoder(frame string) Decoder {
	return Decoder{p: scanner{s: frame}}
}

// Broken reports whether decoding has stopped because the frame is malformed JSON or exceeds a limit.
func (d *Decoder) Broken() bool { return d.p.fault != nil }

// Next advances to the next object. It returns true if there is an object or an error for [Decoder.Request] or [Decoder.Reply]
// to read.
func (d *Decoder) Next() bool {
	switch d.place {
	case atEnd:
		return false
	case atStart:
		d.place = atEnd
		if d.p.peek() == '[' {
			d.p.open()
			d.place = inArray
			if d.p.peek() == ']' {
				d.p.i++
				d.empty = !d.end()
				return true
			}
		}
	case inArray:
		switch {
		case d.p.fault != nil:
			return false
		case d.p.peek() == ']':
			d.p.i++
			return d.end()
		case !d.p.expect(','):
			d.place = atEnd
			return true
		}
	}
	d.count++
	if d.count > FrameObjectsMax {
		d.p.fail(chat.TooLarge, fmt.Sprintf("a frame must contain at most %d objects", FrameObjectsMax))
	}
	return true
}

// end checks for trailing data after the last object. It returns true if there is some, which the next read reports as an
// error.
func (d *Decoder) end() bool {
	d.place = atEnd
	if d.p.peek() != 0 || d.p.i < len(d.p.s) {
		d.p.malformed()
		return true
	}
	return false
}

// begin starts to read an object of the frame, and result finishes it. If the first field is the type, as servers and SDKs
// write it, begin reads that field too.
func (d *Decoder) begin(o *members) {
	d.typ, d.wrong, *o = Unknown, nil, members{}
	switch {
	case d.Broken():
	case d.empty:
		d.refuse("an array", "must contain 1 to 512 objects")
	case d.p.peek() != '{':
		d.skipAndRefuse("a frame", "must be a JSON object")
		d.p.refused = nil
	default:
		d.p.open()
		if rest, ok := strings.CutPrefix(d.p.s[d.p.i:], `"type":"`); ok {
			d.typ = parseType(rest[:max(strings.IndexByte(rest, '"'), 0)])
		}
		o.open, o.first = true, d.typ == Unknown
		if !o.first {
			d.p.i += len(`"type":""`) + len(d.typ.String())
			o.seen.add(fType)
		}
	}
}

func (d *Decoder) result() error {
	if d.place == atEnd {
		d.end()
	}
	if d.Broken() {
		return d.p.fault
	}
	return d.wrong
}

// refuse records that a value is invalid. Decoding continues to the end of the object (invariant W5).
func (d *Decoder) refuse(name, why string) {
	if d.wrong == nil {
		d.wrong = invalid(name + " " + why)
	}
}

func (d *Decoder) skipAndRefuse(name, why string) {
	d.p.skip()
	d.refuse(name, why)
}

func invalid(msg string) error { return chat.E("decode", chat.Invalid, msg, nil) }

// field identifies a field name by number.
type field uint8

type fieldSet [(int(fieldCount) + 63) / 64]uint64

func (s *fieldSet) has(f field) bool { return s[f/64]&(1<<(f%64)) != 0 }
func (s *fieldSet) add(f field)      { s[f/64] |= 1 << (f % 64) }

// members iterates over the fields of a JSON object. The zero value has no fields.
type members struct {
	open, first bool
	key         string
	seen        fieldSet
}

func (d *Decoder) object(name string) members {
	if d.p.peek() != '{' {
		d.skipAndRefuse(name, "must contain JSON objects")
		return members{}
	}
	d.p.open()
	return members{open: true, first: true}
}

// next reads the next key. The caller reads or skips its value.
func (o *members) next(d *Decoder) (ok bool) {
	if o.open && !o.first {
		if o.key, ok = d.p.plainKey(); ok {
			return true
		}
	}
	if o.open && d.p.more(&o.first, '}') {
		o.key, ok = d.p.key()
	} else if d.p.refused != nil {
		d.wrong, d.p.refused = cmp.Or[error](d.wrong, d.p.refused), nil
	}
	return ok
}

// once reports whether the caller should read the value. It skips and rejects a duplicate field.
func (o *members) once(d *Decoder, f field) bool {
	if o.seen.has(f) {
		d.skipAndRefuse(o.key, "appears more than once in the JSON object")
		return false
	}
	o.seen.add(f)
	return true
}

// given is like once, but treats null as an omitted field, as requests require.
func (o *members) given(d *Decoder, f field) bool {
	if d.p.peek() == 'n' && !o.seen.has(f) {
		d.p.skip()
		return false
	}
	return o.once(d, f)
}

// items iterates over a JSON array. The zero value has no items.
type items struct {
	open, first bool
	name        string
	count       int
}

func (d *Decoder) list(name string) items {
	if d.p.peek() != '[' {
		d.skipAndRefuse(name, "must be an array")
		return items{}
	}
	d.p.open()
	return items{open: true, first: true, name: name}
}

// item reports whether there is another item to read. It skips and rejects items beyond limit.
func (d *Decoder) item(l *items, limit int) bool {
	for l.open && d.p.more(&l.first, ']') {
		l.count++
		if l.count <= limit {
			return true
		}
		if d.wrong == nil {
			d.wrong = tooManyItems(l.name, limit)
		}
		d.p.skip()
	}
	return false
}

// tooManyItems returns the error for a list that exceeds its limit. Only the lists that a user fills have a reason.
func tooManyItems(name string, limit int) error {
	err := tooLarge("%s must contain at most %d items", name, limit)
	args := chat.Args{Limit: int64(limit)}
	switch name {
	case "mentions":
		return err.WithReason(chat.ReasonTooManyMentions).WithArgs(args)
	case "attachments":
		return err.WithReason(chat.ReasonTooManyAttachments).WithArgs(args)
	default:
		return err
	}
}

// grow appends a zero item and returns its index.
func grow[T any](list *[]T) int {
	var zero T
	*list = append(*list, zero)
	return len(*list) - 1
}
