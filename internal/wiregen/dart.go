package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// This file prints the models of the Dart SDK. The functions that they call are in client/dart/lib/src/json.dart.

const dartHeader = banner + `// dart format off

import 'json.dart';

/// An item of a timeline or a thread.
sealed class TimelineItem implements LiveItem {
  /// Orders the items.
  int get position;
}
`

// dartTimelineItems get their own sealed class, so that a switch over a timeline's items is exhaustive with these cases alone.
var dartTimelineItems = []string{"Message", "SystemMessage"}

// dartZeros has the value of a missing field for each kind that has one.
var dartZeros = map[typeKind]string{
	stringType: "''", intType: "0", boolType: "false", jsonObjectType: "const {}", listType: "const []", mapType: "const {}",
}

func dartModels() ([]byte, error) {
	models, err := readModels(everySDK)
	if err != nil {
		return nil, err
	}
	var b strings.Builder
	b.WriteString(dartHeader)
	for _, m := range models {
		b.WriteString("\n" + dartDoc("", cmp.Or(m.doc, "A model of the HTTP API.")))
		if m.variants != nil {
			dartUnion(&b, m, models)
		} else {
			dartClass(&b, m)
		}
	}
	return []byte(b.String()), nil
}

func dartUnion(b *strings.Builder, union *model, models []*model) {
	fmt.Fprintf(b, "sealed class %s {\n", union.name)
	b.WriteString("  /// Returns null for a type that this version does not know.\n")
	fmt.Fprintf(b, "  static %s? fromJson(Json json) => switch (json['type']) {\n", union.name)
	for _, m := range models {
		if m.union == union.name {
			fmt.Fprintf(b, "    '%s' => %s.fromJson(json),\n", m.tag, m.name)
		}
	}
	b.WriteString("    _ => null,\n  };\n\n  String get key;\n  int get version;\n  Json toJson();\n}\n")
}

func dartClass(b *strings.Builder, m *model) {
	supertype, inherited := m.union, []string{"key", "version"}
	if slices.Contains(dartTimelineItems, m.name) {
		supertype, inherited = "TimelineItem", append(inherited, "position")
	}
	var parameters, readers, fields, writers, implements, override string
	if supertype != "" {
		implements, override = " implements "+supertype, "  @override\n"
		writers = fmt.Sprintf("    'type': '%s',\n", m.tag)
	}
	for _, f := range m.fields {
		name, typ := camelCase(f.name), dartType(f.typ)
		parameter, reader, writer := dartField(m, f)
		parameters += "    " + parameter + ",\n"
		readers += fmt.Sprintf("    %s: %s,\n", name, reader)
		writers += "    " + writer + ",\n"
		fields += "\n" + dartDoc("  ", f.doc)
		if slices.Contains(inherited, f.name) {
			fields += override
		}
		if m.nullable(f) {
			typ += "?"
		}
		fields += fmt.Sprintf("  final %s %s;\n", typ, name)
	}
	fmt.Fprintf(b, "final class %s%s {\n  const %[1]s({\n%[3]s  });\n\n", m.name, implements, parameters)
	fmt.Fprintf(b, "  factory %s.fromJson(Json json) => %[1]s(\n%s  );\n%s\n", m.name, readers, fields)
	fmt.Fprintf(b, "%s  Json toJson() => {\n%s  };\n}\n", override, writers)
}

// dartField returns a field's constructor parameter, the expression that reads it from JSON, and the map element that writes it.
func dartField(m *model, f modelField) (parameter, reader, writer string) {
	name := camelCase(f.name)
	arguments := fmt.Sprintf("('%s', %s)", f.name, dartReader(f.typ))
	switch {
	case f.required:
		return "required this." + name, "json.field" + arguments, fmt.Sprintf("'%s': %s", f.name, dartWriter(name, ".", f.typ))
	case m.nullable(f):
		return "this." + name, "json.optional" + arguments, fmt.Sprintf("'%s': ?%s", f.name, dartWriter(name, "?.", f.typ))
	}
	zero, present := dartZeros[f.typ.kind], name+".isNotEmpty"
	if f.typ.kind == intType {
		present = name + " != 0"
	}
	if f.typ.kind == boolType {
		present = name
	}
	writer = fmt.Sprintf("if (%s) '%s': %s", present, f.name, dartWriter(name, ".", f.typ))
	return fmt.Sprintf("this.%s = %s", name, zero), fmt.Sprintf("json.optional%s ?? %s", arguments, zero), writer
}

func dartType(t modelType) string {
	switch t.kind {
	case listType:
		return "List<" + dartType(*t.item) + ">"
	case mapType:
		return "Map<String, " + dartType(*t.item) + ">"
	case objectType:
		return t.model
	default:
		return map[typeKind]string{stringType: "String", intType: "int", boolType: "bool", jsonObjectType: "Json"}[t.kind]
	}
}

// dartReader returns a function that converts a decoded JSON value to the type.
func dartReader(t modelType) string {
	switch t.kind {
	case listType:
		return fmt.Sprintf("listOf<%s>(%s)", dartType(*t.item), dartReader(*t.item))
	case mapType:
		return "mapOf(" + dartReader(*t.item) + ")"
	case objectType:
		return "modelOf(" + t.model + ".fromJson)"
	case jsonObjectType:
		return "customData"
	default:
		return "checked<" + dartType(t) + ">"
	}
}

// dartWriter returns the JSON value of a variable. `access` is the operator that reaches its members.
func dartWriter(variable, access string, t modelType) string {
	switch {
	case t.kind == objectType:
		return variable + access + "toJson()"
	case t.kind == listType && t.item.kind == objectType:
		return variable + access + "map((item) => item.toJson()).toList()"
	}
	return variable
}

func dartDoc(indent, text string) (comment string) {
	for _, line := range wrapText(text, 140) {
		comment += indent + "/// " + line + "\n"
	}
	return comment
}
