package scim

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strings"

	filter "github.com/scim2/filter-parser/v2"
)

// The PATCH operations (RFC 7644, section 3.5.2).
const (
	opAdd     = "add"
	opReplace = "replace"
	opRemove  = "remove"
)

// patch applies the operations of a request to a normalized resource. The caller must normalize the result again.
// Even after an error, the resource has the effects of all valid operations, which may disable the user (invariant S3).
func patch(root *attribute, resource, request object) error {
	delete(resource, "active") // the record has the current state, so the attribute now shows what the request has set
	return eachOperation(request, operationsMax, func(op, path string, value any) error {
		if path == "" {
			return patchEach(root, resource, op, value)
		}
		return patchPath(root, resource, op, path, value)
	})
}

// eachOperation validates the operations of a PATCH request, and calls apply for each of them in order. It continues after an
// error, and returns the first one at the end.
func eachOperation(request object, most int, apply func(op, path string, value any) error) (skipped error) {
	operations, _ := field(request, "Operations").([]any)
	if len(operations) == 0 || len(operations) > most {
		return invalid(invalidSyntax, "the Operations field must be a list of 1 to %d operations", most)
	}
	for _, one := range operations {
		o, _ := one.(object)
		op := strings.ToLower(textOf(field(o, "op")))
		path, isText := field(o, "path").(string)
		err := checkOperation(o, op, path)
		switch {
		case op != opAdd && op != opReplace && op != opRemove:
			err = invalid(invalidSyntax, "the op field must be add, replace or remove")
		case !isText && field(o, "path") != nil:
			err = invalid(invalidPath, "the path of a PATCH operation must be a string")
		case path == "" && op == opRemove:
			err = invalid(noTarget, "a remove operation requires a path")
		case err == nil:
			err = apply(op, path, field(o, "value"))
		}
		skipped = cmp.Or(skipped, err)
	}
	return skipped
}

// patchEach applies an operation that has no path. Microsoft Entra uses full paths as the keys of the operation's value.
func patchEach(root *attribute, resource object, op string, value any) (skipped error) {
	values, ok := value.(object)
	if !ok || len(values) > operationsMax {
		return invalid(invalidValue, "an operation without a path requires a value that is an object with at most %d attributes", operationsMax)
	}
	for _, path := range slices.Sorted(maps.Keys(values)) {
		if a := root.child(path); a != nil && a.multi && values[path] == nil { // serializers write null for a list that was not set
			continue
		}
		err := patchPath(root, resource, op, path, values[path])
		skipped = cmp.Or(skipped, err)
	}
	return skipped
}

// parsePath parses the path of a PATCH operation on a resource with the schema `urn`. known is false if the path should be ignored.
func parsePath(text, urn string) (path filter.Path, known bool, err error) {
	if len(text) > filterBytesMax {
		return path, false, invalid(invalidPath, "the path of a PATCH operation is longer than %d bytes", filterBytesMax)
	}
	path, err = filter.ParsePath([]byte(text))
	switch {
	// Ignore custom schema extensions, whose names may not follow SCIM's path grammar.
	case err != nil && strings.HasPrefix(text, "urn:") && !strings.HasPrefix(text, urn):
		return path, false, nil
	case err != nil:
		return path, false, invalid(invalidPath, "cannot parse the path %.200q of a PATCH operation", text)
	}
	return path, true, nil
}

func patchPath(root *attribute, resource object, op, text string, value any) error {
	if strings.EqualFold(text, urnUser) {
		return patchEach(root, resource, op, value)
	}
	path, known, err := parsePath(text, urnUser)
	if err != nil || !known {
		return err
	}
	way := root.resolve(path.AttributePath)
	switch {
	case way == nil && resource["active"] == nil:
		return checkUnknown(text, "active")
	case way == nil, way[0].readOnly, op == opAdd && value == nil && way[0].name != "active":
		return nil
	case path.ValueExpression == nil:
		if err := checkChange(way, op, value); err != nil {
			return err
		}
		return change(resource, way, op, value)
	}
	if len(way) > 1 || !way[0].multi {
		return invalid(invalidPath, "%.100s is not a multi-valued attribute, so it cannot be filtered", path.AttributePath)
	}
	chosen, err := compile(way[0], path.ValueExpression)
	if err != nil {
		return err
	}
	if path.SubAttribute != nil {
		if way = append(way, way[0].child(*path.SubAttribute)); way[1] == nil {
			return nil
		}
	}
	return changeSome(resource, way, chosen, op, value)
}

// change applies an operation to the last attribute in the attribute path `way`.
func change(in object, way []*attribute, op string, value any) error {
	a := way[0]
	if len(way) > 1 && a.multi {
		return changeSome(in, way, condition{holds: func(object) bool { return true }, equal: object{}}, op, value)
	}
	if len(way) > 1 {
		return change(within(in, a.name), way[1:], op, value)
	}
	if given, ok := value.(object); ok && op != opRemove && a.kind == "complex" && !a.multi {
		return merge(within(in, a.name), a, op, given)
	}
	if op == opRemove && (!a.multi || value == nil) {
		delete(in, a.name)
		return nil
	}
	value, err := a.clean(value)
	had, _ := in[a.name].([]any)
	given, _ := value.([]any)
	switch {
	case err != nil:
		return err
	case !a.multi || op == opReplace:
		in[a.name] = value
	case op == opRemove: // Entra identifies the elements to remove by value instead of by filter
		in[a.name] = slices.DeleteFunc(had, func(old any) bool {
			named := old.(object)["value"]
			return slices.ContainsFunc(given, func(v any) bool { return named != nil && v.(object)["value"] == named || reflect.DeepEqual(v, old) })
		})
	default:
		for _, v := range given {
			if !slices.ContainsFunc(had, func(old any) bool { return reflect.DeepEqual(old, v) }) {
				yieldPrimary(had, v.(object))
				had = append(had, v)
			}
		}
		if len(had) > valuesMax {
			return invalid(invalidValue, "the attribute %s must have at most %d values", a.name, valuesMax)
		}
		in[a.name] = had
	}
	return nil
}

// merge updates the given sub-attributes of a complex attribute, and keeps the others.
func merge(in object, a *attribute, op string, given object) error {
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if sub := a.child(name); sub != nil {
			if err := change(in, []*attribute{sub}, op, given[name]); err != nil {
				return err
			}
		}
	}
	return nil
}

// changeSome applies an operation to the matching elements of a list, or to one sub-attribute of each matching element. If no element
// matches, it creates an element. Microsoft Entra expects this when it replaces emails[type eq "work"].value for a user who has no email
// address yet.
func changeSome(in object, way []*attribute, chosen condition, op string, value any) error {
	a := way[0]
	list, _ := in[a.name].([]any)
	is := func(v any) bool { return chosen.holds(v.(object)) }
	if op == opRemove && len(way) == 1 {
		in[a.name] = slices.DeleteFunc(list, is)
		return nil
	}
	targets := slices.DeleteFunc(slices.Clone(list), func(v any) bool { return !is(v) })
	if len(targets) == 0 && op != opRemove {
		if chosen.equal == nil {
			return invalid(noTarget, "the filter matches no value of the attribute %s", a.name)
		}
		made := object{}
		if err := merge(made, a, opAdd, chosen.equal); err != nil {
			return err
		}
		list, targets = append(list, made), []any{made}
	}
	for _, target := range targets {
		if err := changeElement(target.(object), way, op, value); err != nil {
			return err
		}
		yieldPrimary(list, target.(object))
	}
	// Drop an element that no longer has a value, because Entra has no way to remove such an element.
	in[a.name] = slices.DeleteFunc(list, func(v any) bool {
		return len(way) > 1 && way[1].name == "value" && v.(object)["value"] == nil && is(v)
	})
	return nil
}

func changeElement(element object, way []*attribute, op string, value any) error {
	if len(way) > 1 {
		return change(element, way[1:], op, value)
	}
	if list, ok := value.([]any); ok && len(list) == 1 {
		value = list[0]
	}
	given, err := way[0].asObject(value)
	if err != nil {
		return err
	}
	return merge(element, way[0], op, given)
}

// yieldPrimary clears the primary flag of all other elements if the element `to` is marked as primary.
func yieldPrimary(list []any, to object) {
	if to["primary"] != true {
		return
	}
	for _, v := range list {
		if other := v.(object); other["primary"] == true {
			other["primary"] = false
		}
	}
	to["primary"] = true
}

// within returns the object stored under name, creating it if necessary.
func within(in object, name string) object {
	o, ok := in[name].(object)
	if !ok {
		o = object{}
		in[name] = o
	}
	return o
}
