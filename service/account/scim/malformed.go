package scim

import (
	"maps"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/internal/ops/spelling"
)

// This file recognizes requests that would remove data or leave access in place if they were taken literally (invariant S6).

// checkOperation rejects a PATCH operation whose value seems to have been lost.
func checkOperation(o object, op, path string) error {
	if field(o, "value") != nil || op == opRemove && strings.Contains(path, "[") {
		return nil
	}
	if op != opRemove {
		if !has(o, "value") {
			return invalid(invalidValue, "the operation %s requires a value; use remove to clear an attribute", op)
		}
		return nil
	}
	for _, key := range slices.Sorted(maps.Keys(o)) {
		switch strings.ToLower(key) {
		case "op", "path", "name", "schemas": // Microsoft's examples give operations a name
		case "value":
			if name := attributeName(path); name == "members" || name == "emails" {
				return invalid(invalidValue, "the value must list the %s to remove; omit it to remove all of them", name)
			}
		default:
			return invalid(invalidSyntax, "a remove operation has the unknown field %.64q; list what to remove in the field value", key)
		}
	}
	return nil
}

// attributeName returns the first attribute of a path in lowercase, or "" if it belongs to a schema extension.
func attributeName(path string) string {
	path, _, _ = strings.Cut(strings.ToLower(path), "[")
	if strings.Contains(path, ":") && !strings.Contains(path, ":core:") {
		return ""
	}
	name, _, _ := strings.Cut(path[strings.LastIndex(path, ":")+1:], ".")
	return strings.TrimSpace(name)
}

// checkUnknown rejects an unknown path or field that seems to stand for one of the given names.
func checkUnknown(path string, names ...string) error {
	given := attributeName(path)
	for _, name := range names {
		if spelling.Resembles(given, name) || name == "active" && slices.Contains([]string{"inactive", "enabled", "disabled"}, given) {
			return invalid(invalidPath, "%.200q is unknown; use %s", path, name)
		}
	}
	return nil
}

// checkSpelling rejects an object that has a misspelling of one of the given names instead of that name.
func checkSpelling(o object, names ...string) error {
	missing := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return has(o, name) })
	for _, key := range slices.Sorted(maps.Keys(o)) {
		if err := checkUnknown(key, missing...); err != nil {
			return err
		}
	}
	return nil
}

// checkValue rejects a value of a user's attribute that normalization would mistake for the absence of a value.
func (a *attribute) checkValue(value any) error {
	if a.name == "active" {
		if cleaned, _ := a.clean(value); cleaned == nil {
			return invalid(invalidValue, "the attribute active must be true or false")
		}
	}
	if !a.multi {
		return nil
	}
	list, isList := value.([]any)
	if !isList {
		list = []any{value}
	}
	for _, element := range list {
		o, _ := element.(object)
		known := slices.ContainsFunc(a.sub, func(sub *attribute) bool { return has(o, sub.name) })
		if !known && textOf(element) == "" || checkSpelling(o, "value") != nil {
			return invalid(invalidValue, "each element of %s must have a value; send an empty list to remove all of them", a.name)
		}
	}
	return nil
}

// checkChange validates an operation on a user whose path has no filter.
func checkChange(way []*attribute, op string, value any) error {
	switch a := way[0]; {
	case op == opRemove && a.name == "active":
		return a.checkValue(nil)
	case op == opRemove && a.multi && len(way) > 1 && value != nil:
		return invalid(invalidPath, `select the elements to change with a filter, as in %s[value eq "VALUE"]`, a.name)
	case len(way) == 1 && (op == opReplace || !a.multi):
		return a.checkValue(value)
	}
	return nil
}

// deactivates reports whether a resource sets active to false. Its other attributes may be invalid.
func deactivates(root *attribute, given object) bool {
	active, _ := root.child("active").clean(field(given, "active"))
	return active == false
}

// checkUser rejects a complete user in which a mistake would leave the user active, or would drop one of the stored attributes.
func checkUser(root *attribute, stored, given object) error {
	if deactivates(root, given) {
		return nil // invariant S3
	}
	names := append(slices.Sorted(maps.Keys(stored)), "active")
	for _, name := range names {
		if a, value := root.child(name), field(given, name); a != nil && value != nil {
			if err := a.checkValue(value); err != nil {
				return err
			}
		}
	}
	return checkSpelling(given, names...)
}

// has reports whether a request object has a member with the given name, even if it is null. It ignores case.
func has(o object, name string) bool {
	for key := range o {
		if strings.EqualFold(key, name) {
			return true
		}
	}
	return false
}
