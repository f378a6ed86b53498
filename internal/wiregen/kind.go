package main

import (
	"fmt"
	"maps"
	"strings"

	"github.com/chatnode/chatnode/chat"
)

// schema is a JSON Schema in the dialect that OpenAPI 3.0 and AsyncAPI share.
type schema = map[string]any

// kind is the type of a field in each language. In its pieces of Go, $ stands for the field.
type kind struct {
	goType  string
	suffix  string // of the name of a Go field
	read    string // statement
	write   string // expression that extends dst
	nonZero string // condition
	notNull bool   // null in a request is refused, not taken for absent
	schema  schema
	ts      string
	item    *kind   // of a list
	object  *object // of an object, or of a list of them
}

var (
	number  = integer("uint64")
	seq     = integer("chat.Seq")
	seqOf   = seq.with("minimum", 1) // names an entry
	msgNo   = integer("chat.MsgNo")
	unixMS  = integer("int64").named("MS")
	boolean = kind{
		goType: "bool", read: "$ = d.bool(key)", write: "strconv.AppendBool(dst, $)", nonZero: "$",
		schema: schema{"type": "boolean"}, ts: "boolean",
	}

	text       = str("string")
	code       = str("chat.Code")
	inviteCode = text.with("pattern", "^[A-Za-z0-9._:@~+-]{16,64}$")
	deviceID   = str("chat.DeviceID").with("pattern", "^[A-Za-z0-9._:@~+-]{1,64}$")
	userID     = str("chat.UserID").with("pattern", "^[!$&-+.0-9:;<=>@A-Z\\[\\]^_`a-z{|}-]{1,120}$")
	convID     = str("chat.ConvID").with("pattern", "^[!$&-+.0-9:;<=>@A-Z\\[\\]^_`a-z{|}~-]{1,255}$")
	hash       = hexadecimal("chat.Hash", 64)
	uuid       = kind{
		goType: "chat.ClientID", read: "$, _ = d.clientID(key)", write: "appendID(dst, $, 0)", nonZero: "!$.IsZero()",
		schema: schema{"type": "string", "pattern": "^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$"}, ts: "string",
	}

	// anyDeviceID also allows the IDs that only the server assigns, such as chat.AppDevice.
	anyDeviceID = deviceID.with("pattern", "^!?[A-Za-z0-9._:@~+-]{1,64}$")

	role      = enum("chat.Role", "Role", "none reader writer admin owner")
	convKind  = enum("chat.Kind", "Kind", "direct group channel")
	policy    = enum("chat.HistoryPolicy", "Policy", "from_join all")
	level     = enum("Level", "Level", "linearizable leader stale")
	notify    = enum("chat.Notify", "Notify", "default all mentions none")
	userState = enum("PresenceState", "State", "unknown offline idle online")
	ownState  = userState.oneOf("online idle offline invisible")

	// The types of entries are no enum, because clients have to expect new ones.
	entryType = kind{read: "d.entryType(key, &$)", write: text.write, schema: text.schema, ts: "EntryType"}
	message   = text.max(chat.TextBytesMax).with("description", fmt.Sprintf("At most %d characters unless it is encrypted.", chat.TextRunesMax))

	contentType = text.max(chat.ContentTypeMax).with("pattern", "^[ -~]*$")

	// customData is a JSON object that is kept as text.
	customData = kind{
		goType: "chat.Data", read: "$ = d.data(key)", write: "append(dst, $...)", nonZero: `$ != ""`,
		schema: schema{"type": "object", "additionalProperties": true}, ts: "Data",
	}

	permission = str("chat.Permission").oneOf("admins members").inTypeScript(`"admins" | "members"`)

	everyone = str("chat.Everyone").oneOf("all here")
	// only is a word, so that there can be others, but Go needs no more than a flag for the one that there is.
	only = kind{
		goType: "bool", read: "$ = d.onlyThread(key)", write: `AppendString(dst, "thread")`, nonZero: "$",
		schema: schema{"type": "string", "enum": []string{"thread"}}, ts: `"thread"`,
	}
)

func integer(goType string) kind {
	return kind{
		goType: goType, read: "$ = " + goType + "(d.uint(key))", write: "strconv.AppendUint(dst, uint64($), 10)", nonZero: "$ != 0",
		schema: schema{"type": "integer", "format": "int64", "minimum": 0, "maximum": int64(1<<53 - 1)}, ts: "number",
	}
}

func str(goType string) kind {
	return kind{
		goType: goType, read: "$ = " + goType + "(d.string(key))", write: "AppendString(dst, string($))", nonZero: `$ != ""`,
		schema: schema{"type": "string"}, ts: "string",
	}
}

func hexadecimal(goType string, digits int) kind {
	k := str(goType).with("pattern", fmt.Sprintf("^[0-9a-f]{%d}$", digits))
	k.read, k.write = "d.hex(key, $[:])", "appendHex(dst, $[:])"
	return k
}

// enum is a number that travels as a word. Package wire has a table of the words, such as roleNames, and a reader.
func enum(goType, name, words string) kind {
	k := str(goType).oneOf(words).readBy(strings.ToLower(name))
	k.write, k.nonZero, k.ts = "AppendString(dst, nameOf("+strings.ToLower(name)+"Names, $))", "$ != 0", name
	return k
}

// ownID is the id of an object itself, which keeps the capitals that its sender wrote.
func ownID() kind {
	k := uuid
	k.read, k.write = "$, v.Capitals = d.clientID(key)", "appendID(dst, $, v.Capitals)"
	return k
}

// pointer is for a field whose zero differs from its absence.
func pointer(k kind) kind {
	k.read = "$ = new(" + k.goType + ")\n" + at(k.read, "*$")
	k.goType, k.write, k.nonZero = "*"+k.goType, at(k.write, "*$"), "$ != nil"
	return k
}

func nested(o *object) kind {
	return kind{goType: o.goType, read: "d.read" + o.name + "(key, &$)", write: "braces(append" + o.name + "(dst, &$), len(dst))", object: o}
}

// list is an array of which readers take at most limit items.
func list(item kind, limit uint64) kind {
	return kind{
		goType: "[]" + item.goType, nonZero: "len($) > 0", item: &item, object: item.object,
		read:   fmt.Sprintf("for l := d.list(key); d.item(&l, %d); {\ni := grow(&$)\n%s\n}", limit, at(item.read, "$[i]")),
		schema: schema{"type": "array", "maxItems": limit},
	}
}

// keepEmpty makes an empty list differ from an absent one, which is nil.
func (k kind) keepEmpty() kind {
	k.read, k.nonZero = "$ = "+k.goType+"{}\n"+k.read, "$ != nil"
	return k
}

// at fills in the field that a piece of Go is about.
func at(template, field string) string { return strings.ReplaceAll(template, "$", field) }

// with adds a keyword to the schema. It describes a rule; Check in package wire, or the log, enforces it.
func (k kind) with(keyword string, value any) kind {
	k.schema = maps.Clone(k.schema)
	k.schema[keyword] = value
	return k
}

func (k kind) max(n uint64) kind {
	return k.with(map[any]string{"integer": "maximum", "string": "maxLength", "array": "maxItems"}[k.schema["type"]], n)
}

func (k kind) oneOf(words string) kind    { return k.with("enum", strings.Fields(words)) }
func (k kind) readBy(method string) kind  { k.read = "$ = d." + method + "(key)"; return k }
func (k kind) inTypeScript(t string) kind { k.ts = t; return k }
func (k kind) named(suffix string) kind   { k.suffix = suffix; return k }
func (k kind) refuseNull() kind           { k.notNull = true; return k }
