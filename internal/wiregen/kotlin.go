package main

import (
	"fmt"
	"slices"
	"strings"
)

const kotlinHeader = `@file:Suppress("ktlint")

package chatnode

import kotlinx.serialization.SerialName
import kotlinx.serialization.Serializable
import kotlinx.serialization.json.JsonObject
`

const kotlinDocColumns = 140

// kotlinInternal lists the models that applications never see, so that a release does not freeze them.
var kotlinInternal = []string{"Grant", "LiveEvent", "Me", "PresenceList"}

// kotlinSecrets lists the fields that must stay out of logs. A class with one of them prints none of its fields.
var kotlinSecrets = []string{"auth", "secret", "token"}

// timelineItem narrows the union of all items, so that a `when` over the items of a timeline is exhaustive.
var timelineItem = &model{name: "TimelineItem", doc: "An item of a timeline or a thread.", union: "LiveItem", variants: []string{"Message", "SystemMessage"}}

// kotlinPrinter prints models as classes for kotlinx.serialization, and unions as sealed interfaces.
type kotlinPrinter struct {
	strings.Builder
	models map[string]*model
}

func kotlinModels() ([]byte, error) {
	models, err := readModels(everySDK)
	if err != nil {
		return nil, err
	}
	models = append(models, timelineItem)
	p := &kotlinPrinter{models: map[string]*model{}}
	for _, m := range models {
		p.models[m.name] = m
	}
	for _, name := range timelineItem.variants {
		p.models[name].union = timelineItem.name
	}

	p.WriteString(banner + kotlinHeader)
	for _, m := range models {
		p.WriteString("\n")
		p.doc("", m.doc)
		p.WriteString("@Serializable\n")
		if m.variants != nil {
			p.sealedInterface(m)
		} else {
			p.class(m)
		}
	}
	return []byte(p.String()), nil
}

func (p *kotlinPrinter) sealedInterface(m *model) {
	fmt.Fprintf(p, "public sealed interface %s%s {\n", m.name, kotlinSupertype(m))
	for _, f := range p.models[m.variants[0]].fields {
		if p.allHave(m.name, f) && !p.allHave(m.union, f) {
			fmt.Fprintf(p, "    public val %s: %s\n", camelCase(f.name), kotlinType(f.typ))
		}
	}
	p.WriteString("}\n")
}

// allHave reports whether every variant of a union requires a field. The union's interface then declares it.
func (p *kotlinPrinter) allHave(union string, field modelField) bool {
	if union == "" {
		return false
	}
	for _, name := range p.models[union].variants {
		if !slices.ContainsFunc(p.models[name].fields, func(f modelField) bool { return f.required && f.name == field.name }) {
			return false
		}
	}
	return true
}

func (p *kotlinPrinter) class(m *model) {
	if m.tag != "" {
		fmt.Fprintf(p, "@SerialName(%q)\n", m.tag)
	}
	visibility := "public"
	if slices.Contains(kotlinInternal, m.name) {
		visibility = "internal"
	}
	fmt.Fprintf(p, "%s data class %s(\n", visibility, m.name)
	for _, f := range m.fields {
		p.property(m, f)
	}
	p.WriteString(")" + kotlinSupertype(m))
	if slices.ContainsFunc(m.fields, func(f modelField) bool { return slices.Contains(kotlinSecrets, f.name) }) {
		fmt.Fprintf(p, " {\n    override fun toString(): String = \"%s(redacted)\"\n}", m.name)
	}
	p.WriteString("\n")
}

func (p *kotlinPrinter) property(m *model, f modelField) {
	p.doc("    ", f.doc)
	p.WriteString("    ")
	name := camelCase(f.name)
	if name != f.name {
		fmt.Fprintf(p, "@SerialName(%q) ", f.name)
	}
	if p.allHave(m.union, f) {
		p.WriteString("override ")
	}
	fmt.Fprintf(p, "val %s: %s", name, kotlinType(f.typ))
	switch {
	case m.nullable(f):
		p.WriteString("? = null")
	case !f.required:
		p.WriteString(" = " + kotlinZeroValues[f.typ.kind])
	}
	p.WriteString(",\n")
}

// doc prints a KDoc comment. Kotlin's comments nest, so a description such as "image/*" must not open one.
func (p *kotlinPrinter) doc(indent, text string) {
	lines := wrapText(strings.NewReplacer("/*", "/&#42;", "*/", "&#42;/").Replace(text), kotlinDocColumns)
	switch len(lines) {
	case 0:
	case 1:
		fmt.Fprintf(p, "%s/** %s */\n", indent, lines[0])
	default:
		fmt.Fprintf(p, "%[1]s/**\n%[1]s * %[2]s\n%[1]s */\n", indent, strings.Join(lines, "\n"+indent+" * "))
	}
}

func kotlinSupertype(m *model) string {
	if m.union == "" {
		return ""
	}
	return " : " + m.union
}

var (
	kotlinScalars    = map[typeKind]string{stringType: "String", intType: "Long", boolType: "Boolean", jsonObjectType: "JsonObject"}
	kotlinZeroValues = map[typeKind]string{
		stringType: `""`, intType: "0", boolType: "false", jsonObjectType: "JsonObject(emptyMap())", listType: "emptyList()", mapType: "emptyMap()",
	}
)

func kotlinType(t modelType) string {
	switch t.kind {
	case listType:
		return "List<" + kotlinType(*t.item) + ">"
	case mapType:
		return "Map<String, " + kotlinType(*t.item) + ">"
	case objectType:
		return t.model
	default:
		return kotlinScalars[t.kind]
	}
}
