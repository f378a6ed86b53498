package main

import (
	"slices"
	"strings"
)

// row is one field of a JSON object. In its pieces of Go, v is the struct that holds the field.
type row struct {
	kind
	name      string // in JSON; "" if the fields of kind.object stand here
	field     string // in Go
	doc       string
	omitZero  bool
	readOnly  bool   // accepted, but neither written nor described
	condition string // must hold for the field to be written
	source    string // is written instead of the Go field
	afterRead string
}

// always is a field that every such object has.
func always(name string, k kind, doc ...string) row {
	return row{kind: k, name: name, field: goName(name) + k.suffix, doc: strings.Join(doc, " ")}
}

// optional is a field that is left out when it is zero.
func optional(name string, k kind, doc ...string) row {
	r := always(name, k, doc...)
	r.omitZero = true
	return r
}

// alias is a second name that released nodes accept for a field.
func alias(name string, r row) row {
	r.name, r.readOnly = name, true
	return r
}

// inline stands for all fields of o, which Go keeps in a struct of their own.
func inline(field string, o *object) row { return row{kind: nested(o), field: field} }

func (r row) as(field string) row       { r.field = field; return r }
func (r row) when(condition string) row { r.condition = condition; return r }
func (r row) from(source string) row    { r.source = source; return r }

func (r row) required() bool { return !r.omitZero && r.condition == "" }

// goName turns retry_after_ms into RetryAfterMS.
func goName(name string) string {
	words := strings.Split(name, "_")
	for i, w := range words {
		words[i] = strings.ToUpper(w[:1]) + w[1:]
		if slices.Contains([]string{"id", "ms", "sha256", "ttl", "url"}, w) {
			words[i] = strings.ToUpper(w)
		}
	}
	return strings.Join(words, "")
}

// object is a frame, or a JSON object within one.
type object struct {
	name     string
	goType   string
	doc      string // continues a sentence that starts with the name
	rows     []row
	declare  bool   // its Go struct is generated
	extra    string // Go fields of that struct that no row declares
	lastWins bool   // a field may be repeated, which released nodes accept here
	strict   bool   // an unknown field is an error
	unknown  string // the method of the decoder that looks at an unknown field before it is skipped
	finish   string // Go that runs once the object is read
}

// declared is an object whose Go struct is generated from its rows.
func declared(goType, doc string, rows ...row) *object {
	return &object{name: goType, goType: goType, doc: doc, rows: rows, declare: true}
}

// existing is an object whose Go struct is written by hand.
func existing(goType, doc string, rows ...row) *object {
	return &object{name: strings.TrimPrefix(goType, "chat."), goType: goType, doc: doc, rows: rows}
}

func (o *object) withFields(extra string) *object   { o.extra = extra; return o }
func (o *object) allowRepeats() *object             { o.lastWins = true; return o }
func (o *object) noteUnknown(method string) *object { o.unknown = method; return o }
func (o *object) refuseUnknown() *object            { o.strict = true; return o }
func (o *object) then(finish string) *object        { o.finish = finish; return o }

// fields returns the rows with inlined objects expanded.
func (o *object) fields() (all []row) {
	for _, r := range o.rows {
		if r.name != "" {
			all = append(all, r)
			continue
		}
		for _, inner := range r.object.fields() {
			inner.field = r.field + "." + inner.field
			all = append(all, inner)
		}
	}
	return all
}

// reachable lists the roots and the objects within them, each once. children says which rows to follow.
func reachable(roots []*object, children func(*object) []row) []*object {
	all := slices.Clone(roots)
	for i := 0; i < len(all); i++ {
		for _, r := range children(all[i]) {
			if r.object != nil && !slices.Contains(all, r.object) {
				all = append(all, r.object)
			}
		}
	}
	return all
}
