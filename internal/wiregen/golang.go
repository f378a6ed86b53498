package main

import (
	"bytes"
	"cmp"
	"fmt"
	"go/format"
	"maps"
	"slices"
	"strings"
)

type file struct{ bytes.Buffer }

func (f *file) line(format string, args ...any) { fmt.Fprintf(f, format+"\n", args...) }

func goFile(imports string) *file {
	f := new(file)
	f.line("%spackage wire\n\nimport (%s\n\n%q\n)", banner, imports, "github.com/chatnode/chatnode/chat")
	return f
}

var (
	frames  = slices.Concat(requests, replies)
	objects = reachable(append(slices.Clone(frames), problem), func(o *object) []row { return o.rows })
)

// laterFrames are numbered after all other frames, because released values of wire.Type must not change. Append each new frame here.
var laterFrames = []string{"close_poll", "mark_reactions", "mark_seen"}

// numberedFrames returns the frames in the order of their values of wire.Type.
func numberedFrames() []*object {
	return slices.SortedStableFunc(slices.Values(frames), func(a, b *object) int {
		return slices.Index(laterFrames, a.name) - slices.Index(laterFrames, b.name)
	})
}

// find returns the frame of a type, nil if there is none.
func find(among []*object, name string) *object {
	if i := slices.IndexFunc(among, func(o *object) bool { return o.name == name }); i >= 0 {
		return among[i]
	}
	return nil
}

// typeName is the constant for the type of a frame. It has a suffix where a struct has the plain name.
func typeName(o *object) string {
	if slices.Contains([]string{"feed", "mark", "marks", "presence"}, o.name) {
		return goName(o.name) + "Type"
	}
	return goName(o.name)
}

// inHeader reports whether a field of a request is kept in wire.Header.
func inHeader(r row) bool { return r.name == "conv" || r.name == "id" }

func goTypes() ([]byte, error) {
	f := goFile("")
	f.line("// Size limits of the protocol.\nconst (")
	for _, name := range slices.Sorted(maps.Keys(limits)) {
		f.line("// %[1]s is %[3]s.\n%[1]s = %[2]d", name, limit(name), limits[name].of)
	}
	f.line(")\n\n// The frame types. Clients send those for which [Type.IsRequest] is true, and some of these are also used for the response.\n" +
		"// Only the server sends the remaining types.\nconst (\nUnknown Type = iota")
	var names, cases file
	for _, o := range numberedFrames() {
		if find(frames, o.name) == o {
			f.line("%s", typeName(o))
			names.line("%s: %q,", typeName(o), o.name)
			cases.line("case %q:\nreturn %s", o.name, typeName(o))
		}
	}
	f.line(")\n\nvar typeNames = []string{\n%s}", &names)
	f.line("\nfunc parseType(name string) Type {\nswitch name {\n%s}\nreturn Unknown\n}", &cases)
	f.line("\nfunc newRequest(t Type) Request {\nswitch t {")
	for _, o := range requests {
		f.line("case %s:\nreturn new(%s)", typeName(o), o.goType)
	}
	f.line("}\nreturn nil\n}")
	f.line("\n// IsRequest reports whether clients send frames of this type.\nfunc (t Type) IsRequest() bool {\nreturn t != Unknown && t < Welcome")
	for _, name := range laterFrames {
		if o := find(requests, name); o != nil {
			f.Truncate(f.Len() - 1) // continues the line
			f.line(" || t == %s", typeName(o))
		}
	}
	f.line("}")
	f.line("\n// IsOwnSetting reports whether name is a personal conversation setting that a [SetRequest] can change.\nfunc IsOwnSetting(name string) bool {")
	settings := find(requests, "set").rows
	for _, r := range settings[1 : len(settings)-1] { // without conv and id
		f.line("if name == %q {\nreturn true\n}", r.name)
	}
	f.line("return false\n}")
	fields := map[string]bool{"fRef": true}
	for _, o := range objects {
		if o.declare {
			f.declare(o)
		}
		for _, r := range o.fields() {
			fields["f"+goName(r.name)] = true
		}
	}
	f.line("\nconst (\n_ field = iota\n%s\nfieldCount\n)", strings.Join(slices.Sorted(maps.Keys(fields)), "\n"))
	return format.Source(f.Bytes())
}

func (f *file) declare(o *object) {
	isRequest := slices.Contains(requests, o)
	f.line("\n// %s %s\ntype %[1]s struct {", o.goType, o.doc)
	if isRequest {
		f.line("Header")
	}
	for _, r := range o.rows {
		if elsewhere := r.readOnly || strings.Contains(r.field, ".") || isRequest && inHeader(r); !elsewhere {
			f.line("%s %s %s", r.field, r.goType, strings.TrimSuffix("// "+r.doc, "// "))
		}
	}
	f.line("%s}", o.extra)
	if isRequest {
		f.line("\n// Type implements [Request].\nfunc (*%s) Type() Type { return %s }", o.goType, typeName(o))
	}
}

// goWriters generates functions that append the fields of an object, each after a comma.
func goWriters() ([]byte, error) {
	f := goFile(`"strconv"`)
	for _, o := range objects {
		switch {
		case slices.Contains(requests, o):
			f.line("\nfunc (v *%s) appendFields(dst []byte) []byte {\n%sreturn dst\n}", o.goType, writer(o))
		case !slices.Contains(replies, o):
			f.line("\nfunc append%s(dst []byte, v *%s) []byte {\n%sreturn dst\n}", o.name, o.goType, writer(o))
		}
	}
	f.line("\nfunc (v *Reply) appendFields(dst []byte) []byte {\nswitch v.Type {")
	for _, o := range replies {
		f.line("case %s:\n%s", typeName(o), writer(o))
	}
	f.line("}\nreturn dst\n}")
	return format.Source(f.Bytes())
}

func writer(o *object) *file {
	f := new(file)
	for _, r := range o.rows {
		write := "dst = append(dst, `,\"" + r.name + "\":`...)\n"
		switch {
		case r.readOnly:
			continue
		case r.name == "":
			write = "dst = append" + r.object.name + "(dst, &$)"
		case r.item != nil:
			write += "dst = append(dst, '[')\nfor items := $; len(items) > 0; items = items[1:] {\n" +
				"dst = append(" + at(r.item.write, "items[0]") + ", ',')\n}\ndst = closeList(dst)"
		default:
			write += "dst = " + r.write
		}
		write = guard(r.condition, at(write, cmp.Or(r.source, "v."+r.field)))
		if r.omitZero {
			write = guard(at(r.nonZero, "v."+r.field), write)
		}
		f.line("%s", write)
	}
	return f
}

func guard(condition, statements string) string {
	if condition == "" || condition == "true" {
		return statements
	}
	return "if " + condition + " {\n" + strings.TrimSpace(statements) + "\n}"
}

func goReaders() ([]byte, error) {
	f := goFile("")
	for _, o := range reachable(frames, (*object).fields)[len(frames):] {
		f.line("\nfunc (d *Decoder) read%s(name string, v *%s) {\no := d.object(name)", o.name, o.goType)
		f.readLoop(o, unknownField(o))
		f.line("%s}", o.finish)
	}
	f.line("\nfunc (d *Decoder) readReply(o *members, v *Reply) {\nswitch v.Type {")
	for _, o := range replies {
		f.line("case %s:", typeName(o))
		f.readLoop(o, "d.replyHeader(o, v)")
	}
	f.line("default:\nfor o.next(d) {\nd.replyHeader(o, v)\n}\n}\n}")
	f.requestReaders()
	return format.Source(f.Bytes())
}

// unknownField returns the statement that handles an unknown field of a nested object.
func unknownField(o *object) string {
	if o.unknown != "" {
		return "d." + o.unknown + "(key)\nd.p.skip()"
	}
	if !o.strict {
		return "d.p.skip()"
	}
	var names []string
	for _, r := range o.fields() {
		names = append(names, r.name)
	}
	return fmt.Sprintf("d.refuseUnknown(name, key, %q)", strings.Join(names, ", "))
}

func (f *file) readLoop(o *object, otherwise string) {
	f.line("for o.next(d) {\nswitch key := o.key; key {")
	for _, r := range o.fields() {
		read := at(r.read, "v."+r.field)
		if !o.lastWins {
			read = guard("o.once(d, f"+goName(r.name)+")", read)
		}
		f.line("case %q:\n%s", r.name, read)
	}
	f.line("default:\n%s\n}\n}", otherwise)
}

// requestReaders generates readRequest, and readStray for fields that belong to other requests: their form is checked, too.
func (f *file) requestReaders() {
	forms := make(map[string][]row) // by name, one row for each JSON type
	for _, o := range requests {
		for _, r := range o.rows {
			sameType := func(other row) bool { return other.schema["type"] == r.schema["type"] }
			if !inHeader(r) && !slices.ContainsFunc(forms[r.name], sameType) {
				forms[r.name] = append(forms[r.name], r)
			}
		}
	}
	read := func(r row, statements, leave string) string {
		method := "given"
		if r.notNull {
			method = "once"
		}
		return guard(formTest(r, forms[r.name]), guard("o."+method+"(d, f"+goName(r.name)+")", statements)+"\n"+leave)
	}
	f.line("\nfunc (d *Decoder) readRequest(o *members, req Request) {\nswitch v := req.(type) {")
	for _, o := range requests {
		f.line("case *%s:\nfor o.next(d) {\nswitch key := o.key; key {", o.goType)
		for _, r := range o.rows {
			if !inHeader(r) {
				f.line("case %q:\n%s", r.name, read(r, at(r.read, "v."+r.field)+"\n"+r.afterRead, "continue"))
			}
		}
		f.line("}\nd.requestHeader(o, &v.Header)\n}")
	}
	f.line("}\n}\n\nfunc (d *Decoder) readStray(o *members, h *Header) {\nswitch key := o.key; key {")
	for _, name := range slices.Sorted(maps.Keys(forms)) {
		if slices.Contains(ignoredElsewhere, name) {
			continue
		}
		f.line("case %q:", name)
		for _, r := range forms[name] {
			note := guard(r.nonZero, "h.stray.add(f"+goName(name)+")")
			f.line("%s", read(r, at("var $ "+r.goType+"\n"+r.read+"\n"+note, "v"), "return"))
		}
	}
	f.line("}\nd.p.skip()\n}")
}

// formTest tells apart the two forms of a name such as "after", which is a UUID in send and a number in history.
func formTest(r row, forms []row) string {
	if len(forms) == 1 {
		return ""
	}
	tests := map[any]string{"string": "d.atString()", "boolean": "d.atBool()"}
	return cmp.Or(tests[r.schema["type"]], "!"+tests[forms[0].schema["type"]]+tests[forms[1].schema["type"]])
}
