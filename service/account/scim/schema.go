package scim

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/elimity-com/scim/schema"
	filter "github.com/scim2/filter-parser/v2"
)

const (
	urnUser       = "urn:ietf:params:scim:schemas:core:2.0:User"
	urnGroup      = "urn:ietf:params:scim:schemas:core:2.0:Group"
	urnEnterprise = "urn:ietf:params:scim:schemas:extension:enterprise:2.0:User"
)

// object is a resource or a complex attribute. After normalization, its values are strings, booleans, objects and lists of
// objects.
type object = map[string]any

// attribute describes the type of a value. The resources and the enterprise extension are also represented as attributes.
type attribute struct {
	name     string
	kind     string // the name of the type in RFC 7643
	multi    bool
	exact    bool // whether comparisons are case-sensitive
	readOnly bool
	sub      []*attribute
}

// userSchemas returns the user schemas of RFC 7643, without the attributes that chatnode does not support.
func userSchemas() []schema.Schema {
	core := schema.CoreUserSchema()
	core.Attributes = slices.DeleteFunc(core.Attributes, func(a schema.CoreAttribute) bool {
		return a.Name() == "password" || a.Name() == "x509Certificates"
	})
	return []schema.Schema{core, schema.ExtensionEnterpriseUser()}
}

func userAttribute() *attribute {
	all := userSchemas()
	extension := &attribute{name: urnEnterprise, kind: "complex", sub: attributesOf(all[1].Attributes)}
	return &attribute{name: "User", kind: "complex", sub: append(attributesOf(append(schema.CommonAttributes(), all[0].Attributes...)), extension)}
}

func groupAttribute() *attribute {
	return &attribute{name: "Group", kind: "complex", sub: attributesOf(append(schema.CommonAttributes(), schema.CoreGroupSchema().Attributes...))}
}

func attributesOf(list []schema.CoreAttribute) (all []*attribute) {
	for _, a := range list {
		all = append(all, &attribute{
			name: a.Name(), kind: a.AttributeType(), multi: a.MultiValued(), exact: a.CaseExact(),
			readOnly: slices.Contains([]string{"id", "meta", "groups"}, a.Name()), sub: attributesOf(a.SubAttributes()),
		})
	}
	return all
}

// child returns the sub-attribute with the given name, ignoring case, or nil if there is none.
func (a *attribute) child(name string) *attribute {
	if i := slices.IndexFunc(a.sub, func(sub *attribute) bool { return strings.EqualFold(sub.name, name) }); i >= 0 {
		return a.sub[i]
	}
	return nil
}

// resolve returns the attributes along a path that starts at the attribute `a`, or nil if the path is unknown.
func (a *attribute) resolve(p filter.AttributePath) (way []*attribute) {
	names := []string{p.AttributeName}
	switch uri := p.URI(); {
	case strings.EqualFold(uri+":"+p.AttributeName, urnEnterprise):
		names = []string{urnEnterprise}
	case strings.EqualFold(uri, urnEnterprise), uri == "" && a.child(p.AttributeName) == nil: // Entra sends "manager" without the URN of its extension
		names = []string{urnEnterprise, p.AttributeName}
	case uri != "" && !strings.EqualFold(uri, urnUser) && !strings.EqualFold(uri, urnCore+a.name):
		return nil
	}
	if p.SubAttribute != nil {
		names = append(names, *p.SubAttribute)
	}
	for _, name := range names {
		if a = a.child(name); a == nil {
			return nil
		}
		way = append(way, a)
	}
	return way
}

// clean validates a value and normalizes it. Names are spelled as in the schema, and an empty value becomes nil.
func (a *attribute) clean(v any) (any, error) {
	list, isList := v.([]any)
	if !a.multi {
		if isList && len(list) <= 1 { // Entra has been seen to wrap single values in a list
			v = first(list)
		}
		return a.cleanOne(v)
	}
	if !isList {
		list = []any{v}
	}
	if len(list) > valuesMax {
		return nil, invalid(invalidValue, "the attribute %s must have at most %d values", a.name, valuesMax)
	}
	var out []any
	for _, one := range list {
		one, err := a.cleanOne(one)
		if err != nil {
			return nil, err
		}
		if one != nil {
			out = append(out, one)
		}
	}
	if len(out) == 0 {
		return nil, nil
	}
	return out, nil
}

func (a *attribute) cleanOne(v any) (any, error) {
	if v == nil || v == "" {
		return nil, nil
	}
	switch a.kind {
	case "complex":
		return a.cleanObject(v)
	case "boolean":
		if b, ok := truth(v); ok {
			return b, nil
		}
		return nil, invalid(invalidValue, "the attribute %s must be true or false", a.name)
	}
	switch v := v.(type) {
	case string:
		return v, nil
	case json.Number:
		return v.String(), nil
	}
	return nil, invalid(invalidValue, "the attribute %s must be a string", a.name)
}

func (a *attribute) cleanObject(v any) (any, error) {
	given, err := a.asObject(v)
	if err != nil {
		return nil, err
	}
	out := object{}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		sub := a.child(name)
		if sub == nil || sub.readOnly {
			continue
		}
		value, err := sub.clean(given[name])
		if err != nil {
			return nil, err
		}
		if value != nil {
			out[sub.name] = value
		}
	}
	if len(out) == 0 {
		return nil, nil
	}
	return out, nil
}

// asObject returns v as an object. A string becomes an object whose `value` field is that string, because Microsoft Entra sends the manager
// attribute as a plain string.
func (a *attribute) asObject(v any) (object, error) {
	if text, ok := v.(string); ok && a.child("value") != nil {
		return object{"value": text}, nil
	}
	if o, ok := v.(object); ok {
		return o, nil
	}
	return nil, invalid(invalidValue, "the attribute %s must be an object", a.name)
}

// truth parses a boolean. Microsoft Entra sends the strings "True" and "False".
func truth(v any) (value, ok bool) {
	if text, isText := v.(string); isText {
		return strings.EqualFold(text, "true"), strings.EqualFold(text, "true") || strings.EqualFold(text, "false")
	}
	value, ok = v.(bool)
	return value, ok
}

func first(list []any) any {
	if len(list) == 0 {
		return nil
	}
	return list[0]
}

// valuesAt returns all values that the attribute path `way` selects in v.
func valuesAt(v any, way []*attribute) (all []any) {
	switch v := v.(type) {
	case nil:
		return nil
	case []any:
		for _, one := range v {
			all = append(all, valuesAt(one, way)...)
		}
		return all
	case object:
		if len(way) > 0 {
			return valuesAt(v[way[0].name], way[1:])
		}
	}
	return []any{v}
}

// field returns the member of a request object with the given name, ignoring case.
func field(o object, name string) any {
	if v, ok := o[name]; ok {
		return v
	}
	for key, v := range o {
		if strings.EqualFold(key, name) {
			return v
		}
	}
	return nil
}
