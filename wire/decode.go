package wire

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/chatnode/chatnode/chat"
)

// Decoder steps through the objects of one frame, which is an object or an
// array of objects:
//
//	for d := NewDecoder(frame); d.Next(); {
//		req, err := d.Request(&send)
//	}
//
// After an error for which [Decoder.Broken] is true nothing more can be read;
// after any other the next object is read as usual.
type Decoder struct {
	p     scanner
	count int
	place place
	empty bool // the frame is an array without objects, an error yet to be read

	// Of the object that is being read.
	typ    Type  // what its field "type" says
	wrong  error // the first value that was refused
	copies bool  // its strings must not point into the frame
}

type place uint8

const (
	atStart place = iota
	inArray
	atEnd
)

// NewDecoder reads a frame. What it decodes shares the memory of frame.
func NewDecoder(frame string) Decoder {
	return Decoder{p: scanner{s: frame}}
}

// Broken reports whether the frame is not JSON, or over a limit, from here on.
func (d *Decoder) Broken() bool { return d.p.fault != nil }

// Next reports whether there is an object, or an error, to read.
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

// end checks that nothing follows the last object; what follows is an error yet
// to be read.
func (d *Decoder) end() bool {
	d.place = atEnd
	if d.p.peek() != 0 || d.p.i < len(d.p.s) {
		d.p.malformed()
		return true
	}
	return false
}

// begin enters an element of the frame, and result ends it. If its first field is the type, as nodes and SDKs write it,
// begin reads that.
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

// refuse notes what is wrong with a value. Reading goes on to the end of the object (W5).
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

// field is the name of a field as a number.
type field uint8

type fieldSet [(fieldCount + 63) / 64]uint64

func (s *fieldSet) has(f field) bool { return s[f/64]&(1<<(f%64)) != 0 }
func (s *fieldSet) add(f field)      { s[f/64] |= 1 << (f % 64) }

// members steps through the fields of an object. The zero value has none.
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

// once reports whether the value is to be read. It skips and refuses a field that is repeated.
func (o *members) once(d *Decoder, f field) bool {
	if o.seen.has(f) {
		d.skipAndRefuse(o.key, "appears more than once in the JSON object")
		return false
	}
	o.seen.add(f)
	return true
}

// given is once for the fields of requests, where null means absent.
func (o *members) given(d *Decoder, f field) bool {
	if d.p.peek() == 'n' && !o.seen.has(f) {
		d.p.skip()
		return false
	}
	return o.once(d, f)
}

// items steps through an array. The zero value has none.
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

// item reports whether there is another item to read. It skips and refuses those beyond limit.
func (d *Decoder) item(l *items, limit int) bool {
	for l.open && d.p.more(&l.first, ']') {
		l.count++
		if l.count <= limit {
			return true
		}
		if d.wrong == nil {
			d.wrong = tooLarge("%s must contain at most %d items", l.name, limit)
		}
		d.p.skip()
	}
	return false
}

// grow appends a zero item and returns its index.
func grow[T any](list *[]T) int {
	var zero T
	*list = append(*list, zero)
	return len(*list) - 1
}
