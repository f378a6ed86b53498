package scim

import (
	"maps"
	"slices"
	"strings"

	filter "github.com/scim2/filter-parser/v2"

	"github.com/chatnode/chatnode/chat"
)

// apply adds one PATCH operation to the edit.
func (e *groupEdit) apply(op, path string, value any) error {
	if path == "" || strings.EqualFold(path, urnGroup) {
		return e.applyEach(op, value)
	}
	way, selected, err := e.resolve(path)
	switch {
	case err != nil:
		return err
	case way == nil:
		return checkUnknown(path, "members")
	case op == opAdd && value == nil && !way[0].multi:
		return nil
	case selected != nil && !way[0].multi:
		return invalid(invalidPath, "%s is not a multi-valued attribute, so it cannot be filtered", way[0].name)
	case way[0].name == "displayName" || way[0].name == "externalId":
		return e.setText(way[0], op, value)
	case way[0].name != "members": // id, meta or schemas
		return nil
	case selected == nil && len(way) == 1:
		return e.changeMembers(op, value)
	case selected == nil || op != opRemove || len(way) > 1:
		return invalid(invalidPath, `the path %.200q cannot be used with %s; use the path members, or remove members[value eq "ID"]`, path, op)
	}
	values, ok := equalValues(selected)
	if !ok {
		return invalid(invalidFilter, `members can be selected only by ID, as in members[value eq "ID"]`)
	}
	for _, v := range values {
		e.setMember(v, false)
	}
	return nil
}

// resolve returns the attributes along a path, or nil if the path is unknown, and the path's filter if it has one.
func (e *groupEdit) resolve(text string) (way []*attribute, selected filter.Expression, err error) {
	if a := e.schema.child(text); a != nil { // the usual case, which does not need the slow parser
		return []*attribute{a}, nil, nil
	}
	path, known, err := parsePath(text, urnGroup)
	if err != nil || !known {
		return nil, nil, err
	}
	if sub := path.SubAttribute; sub != nil && !strings.EqualFold(*sub, "value") { // a member has no other stored attribute
		return nil, nil, nil
	}
	return e.schema.resolve(path.AttributePath), path.ValueExpression, nil
}

// applyEach adds an operation without a path. Attributes that the value does not mention stay unchanged.
func (e *groupEdit) applyEach(op string, value any) error {
	values, ok := value.(object)
	if !ok || len(values) > operationsMax {
		return invalid(invalidValue, "expected an object with at most %d attributes, such as displayName and members", operationsMax)
	}
	for _, path := range slices.Sorted(maps.Keys(values)) {
		if path == "" || values[path] == nil && attributeName(path) == "members" { // serializers write null for a list that was not set
			continue
		}
		if err := e.apply(op, path, values[path]); err != nil {
			return err
		}
	}
	return nil
}

// setText sets the attribute displayName or externalId.
func (e *groupEdit) setText(a *attribute, op string, value any) error {
	if op == opRemove {
		value = nil
	}
	value, err := a.clean(value)
	switch text := textOf(value); {
	case err != nil:
		return err
	case a.name == "externalId":
		e.ExternalID = &text
	case strings.TrimSpace(text) == "":
		return invalid(invalidValue, "the displayName of a group must not be empty")
	default:
		e.Name = text
	}
	return nil
}

// changeMembers adds an operation on the attribute `members`. A removal affects all members only if it has no value: Microsoft Entra,
// JumpCloud and authentik list the members to remove in the value, which RFC 7644 does not provide for.
func (e *groupEdit) changeMembers(op string, value any) error {
	if op != opRemove && value == nil {
		return invalid(invalidValue, "the value must list the members; to remove all of them, replace them with an empty list")
	}
	if op == opReplace || op == opRemove && value == nil {
		e.Replace, e.malformed = true, nil
		clear(e.Members)
	}
	list, isList := value.([]any)
	if !isList && value != nil {
		list = []any{value}
	}
	for _, element := range list {
		m, _ := element.(object)
		id := textOf(field(m, "value")) + textOf(element)
		if id == "" {
			return invalid(invalidValue, `each member must be an object such as {"value":"ID"}`)
		}
		// SCIM 1.1 marks a removal within the list. It must not be mistaken for an addition.
		switch marked := field(m, "operation"); {
		case marked == nil, marked == "", strings.EqualFold(textOf(marked), opAdd):
			e.setMember(id, op != opRemove)
		case op != opReplace && strings.EqualFold(textOf(marked), "delete"):
			e.setMember(id, false)
		default:
			return invalid(invalidValue, "a member has the field operation; to remove a member, use the PATCH operation remove")
		}
	}
	return nil
}

func (e *groupEdit) setMember(value string, isMember bool) {
	if id, err := chat.ParseClientID(value); err == nil && !id.IsZero() && (!isMember || issuable(id)) {
		e.Members[id] = isMember
	} else {
		e.malformed = append(e.malformed, value)
	}
}

// issuable reports whether this server can have issued an ID. Users have UUIDs of version 4, and groups of version 7.
func issuable(id chat.ClientID) bool { return (id[6]>>4 == 4 || id[6]>>4 == 7) && id[8]>>6 == 2 }

// equalValues returns the values of a filter such as `value eq "A" or value eq "B"`. ok is false for any other filter.
func equalValues(e filter.Expression) (values []string, ok bool) {
	switch e := e.(type) {
	case *filter.AttributeExpression:
		text, isText := e.CompareValue.(string)
		return []string{text}, isText && e.Operator == filter.EQ && strings.EqualFold(e.AttributePath.String(), "value")
	case *filter.LogicalExpression:
		left, leftOK := equalValues(e.Left)
		right, rightOK := equalValues(e.Right)
		return append(left, right...), leftOK && rightOK && e.Operator == filter.OR
	}
	return nil, false
}
