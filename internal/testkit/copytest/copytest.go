// Package copytest checks that code which copies a message either carries each of its fields or declares why it omits the field.
package copytest

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
)

// Omitted maps the names of fields, separated by spaces, to the reason why a copy lacks them.
type Omitted map[string]string

// Bookkeeping names the fields that describe how an entry was stored, and not what its author wrote.
const Bookkeeping = "MsgNo Device ClientID Capitals Salt BodyHash AsSent Streamed Rewritten"

type message struct {
	Entry     chat.Entry
	Structure chat.Structure
}

// Message is [Check] for the fields of [chat.Entry], [chat.Body] and [chat.Structure].
func Message(t *testing.T, omitted Omitted, copyOf func(*chat.Entry) any) {
	t.Helper()
	omitted["Type Title Kind Policy MembersMax Changes Opened"] = "fixed, derived from the metadata, or not part of a stored message"
	base := message{Entry: chat.Entry{ClientID: chat.ClientID{0xaa, 15: 0xaa}}}
	Check(t, base, omitted, func(m message) any {
		metadata, err := json.Marshal(m.Structure)
		if err != nil {
			t.Fatal(err)
		}
		e, b := &m.Entry, &m.Entry.Body
		e.Type, e.Opened = chat.Message, nil
		b.Title, b.Kind, b.Policy, b.MembersMax, b.Changes = string(metadata), 0, 0, 0, nil
		return copyOf(e)
	})
}

// Check changes one field of base at a time. The result of copyOf must change too, unless the field is declared as omitted.
func Check[T any](t *testing.T, base T, omitted Omitted, copyOf func(T) any) {
	t.Helper()
	declared := make(map[string]bool)
	for names := range omitted {
		for name := range strings.FieldsSeq(names) {
			declared[name] = true
		}
	}
	changed, plain := base, copyOf(base)
	var visit func(reflect.Value)
	visit = func(v reflect.Value) {
		for field, value := range v.Fields() {
			if value.Kind() == reflect.Struct {
				visit(value)
				continue
			}
			changed = base
			fill(value)
			switch carried := !reflect.DeepEqual(copyOf(changed), plain); {
			case !carried && !declared[field.Name]:
				t.Errorf("the copy lacks the field %s: carry it, or declare why it is omitted", field.Name)
			case carried && declared[field.Name]:
				t.Errorf("the copy depends on the field %s, which is declared as omitted", field.Name)
			}
		}
	}
	visit(reflect.ValueOf(&changed).Elem())
}

// fill sets v to a value other than zero.
func fill(v reflect.Value) {
	switch kind := v.Kind(); {
	case !v.CanSet():
	case v.CanInt():
		v.SetInt(3)
	case v.CanUint():
		v.SetUint(3)
	case kind == reflect.Bool:
		v.SetBool(true)
	case kind == reflect.String:
		v.SetString(`{"a":3}`) // also valid as custom data
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem())
	case kind == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0))
	case kind == reflect.Array:
		fill(v.Index(0))
	case kind == reflect.Struct:
		for _, field := range v.Fields() {
			fill(field)
		}
	}
}
