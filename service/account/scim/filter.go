package scim

import (
	"cmp"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	filter "github.com/scim2/filter-parser/v2"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
)

// condition is a compiled filter.
type condition struct {
	holds func(object) bool
	term  string // an index term that finds all candidate records; "" requires a full scan
	equal object // the attribute values that the filter tests for equality
}

// entraFilter matches filters such as emails[type eq "work"].value eq "ann@example.org". Microsoft Entra sends them, although
// RFC 7644 does not allow them.
var entraFilter = regexp.MustCompile(`(?i)\]\.([a-z]+ +[a-z]{2} +"(?:[^"\\]|\\.)*")`)

// escape matches a JSON escape sequence. The filter parser accepts only uppercase hexadecimal digits.
var escape = regexp.MustCompile(`\\(?:u[0-9a-fA-F]{4}|.)`)

// parseFilter parses the filter of a user query.
func parseFilter(root *attribute, text string) (condition, error) {
	e, err := parseExpression(text)
	if err != nil {
		return condition{}, err
	}
	return compile(root, e)
}

func parseExpression(text string) (filter.Expression, error) {
	if len(text) > filterBytesMax {
		return nil, invalid(invalidFilter, "the filter exceeds the limit of %d bytes", filterBytesMax)
	}
	text = escape.ReplaceAllStringFunc(text, func(e string) string { return e[:2] + strings.ToUpper(e[2:]) })
	e, err := filter.ParseFilter([]byte(text))
	if err != nil {
		e, err = filter.ParseFilter([]byte(entraFilter.ReplaceAllString(text, " and $1]")))
	}
	if err != nil {
		return nil, invalid(invalidFilter, `cannot parse the filter %.200q; expected a filter such as userName eq "ann@example.org"`, text)
	}
	return e, nil
}

// compile converts a filter expression to a condition on objects of the type given by the attribute `of`.
func compile(of *attribute, e filter.Expression) (condition, error) {
	switch e := e.(type) {
	case *filter.AttributeExpression:
		return compileComparison(of, e)
	case *filter.NotExpression:
		inner, err := compile(of, e.Expression)
		return condition{holds: func(o object) bool { return !inner.holds(o) }}, err
	case *filter.LogicalExpression:
		return compileLogic(of, e)
	case *filter.ValuePath:
		way := of.resolve(e.AttributePath)
		if way == nil {
			return condition{}, invalid(invalidFilter, "unknown attribute %.100s", e.AttributePath)
		}
		inner, err := compile(way[len(way)-1], e.ValueFilter)
		return condition{term: inner.term, holds: func(o object) bool {
			return slices.ContainsFunc(valuesAt(o, way), func(v any) bool { one, ok := v.(object); return ok && inner.holds(one) })
		}}, err
	}
	return condition{}, invalid(invalidFilter, "the filter uses an unsupported expression")
}

func compileLogic(of *attribute, e *filter.LogicalExpression) (condition, error) {
	left, err := compile(of, e.Left)
	right, errRight := compile(of, e.Right)
	if e.Operator == filter.OR {
		return condition{holds: func(o object) bool { return left.holds(o) || right.holds(o) }}, cmp.Or(err, errRight)
	}
	both := condition{holds: func(o object) bool { return left.holds(o) && right.holds(o) }, term: cmp.Or(left.term, right.term)}
	if left.equal != nil && right.equal != nil {
		both.equal = left.equal
		maps.Copy(both.equal, right.equal)
	}
	return both, cmp.Or(err, errRight)
}

func compileComparison(of *attribute, e *filter.AttributeExpression) (c condition, err error) {
	way := of.resolve(e.AttributePath)
	if way == nil {
		return c, invalid(invalidFilter, "unknown attribute %.100s", e.AttributePath)
	}
	if e.CompareValue == nil && e.Operator != filter.PR && e.Operator != filter.EQ && e.Operator != filter.NE {
		return c, invalid(invalidFilter, "null can be compared only with eq and ne")
	}
	if e.Operator == filter.PR || e.CompareValue == nil {
		present := e.Operator != filter.EQ // "eq null" tests for absence
		return condition{holds: func(o object) bool { return len(valuesAt(o, way)) > 0 == present }}, nil
	}
	if value := way[len(way)-1].child("value"); value != nil {
		way = append(way, value)
	}
	a, want := way[len(way)-1], e.CompareValue
	if text, ok := want.(string); ok { // the parser does not decode escapes
		if err := json.Unmarshal([]byte(`"`+text+`"`), &want); err != nil {
			return c, invalid(invalidFilter, "the filter value %.100s is not a valid JSON string", text)
		}
	}
	op := e.Operator
	if op == filter.NE {
		op = filter.EQ
	}
	test, err := comparison(a, op, want)
	c.holds = func(o object) bool { return slices.ContainsFunc(valuesAt(o, way), test) != (e.Operator == filter.NE) }
	if e.Operator == filter.EQ {
		parent := append([]*attribute{of}, way...)[len(way)-1]
		c.term, c.equal = termOf(parent.name+"."+a.name, textOf(want)), object{a.name: want}
	}
	return c, err
}

// comparison returns a function that compares one attribute value with the value `want`.
func comparison(a *attribute, op filter.CompareOperator, want any) (func(any) bool, error) {
	text, isText := want.(string)
	switch a.kind {
	case "boolean":
		if b, ok := truth(want); ok && op == filter.EQ {
			return func(v any) bool { return v == b }, nil
		}
	case "dateTime":
		if at, err := time.Parse(time.RFC3339, text); err == nil && op != filter.CO && op != filter.SW && op != filter.EW {
			return func(v any) bool {
				has, _ := time.Parse(time.RFC3339, textOf(v)) // cannot fail: this package formatted the value
				return ordered(op, has.Compare(at))
			}, nil
		}
	case "complex":
	default:
		if isText {
			return textComparison(a, op, text), nil
		}
	}
	return nil, invalid(invalidFilter, "the attribute %s has the type %s and does not support the comparison %s %.100v", a.name, a.kind, op, want)
}

func textComparison(a *attribute, op filter.CompareOperator, want string) func(any) bool {
	form := strings.ToLower
	if a.exact {
		form = func(s string) string { return s }
	}
	want = form(want)
	return func(v any) bool {
		has := form(textOf(v))
		switch op {
		case filter.CO:
			return strings.Contains(has, want)
		case filter.SW:
			return strings.HasPrefix(has, want)
		case filter.EW:
			return strings.HasSuffix(has, want)
		default:
			return ordered(op, strings.Compare(has, want))
		}
	}
}

func ordered(op filter.CompareOperator, sign int) bool {
	switch op {
	case filter.GT:
		return sign > 0
	case filter.GE:
		return sign >= 0
	case filter.LT:
		return sign < 0
	case filter.LE:
		return sign <= 0
	default:
		return sign == 0
	}
}

// The SCIM attributes by which provisioned users and groups are indexed.
const (
	indexID       = "User.id"
	indexUserName = "User.userName"
	indexExternal = "User.externalId"
	indexEmail    = "emails.value"

	indexGroupID   = "Group.id"
	indexGroupName = "Group.displayName"
)

// termOf returns the index term that finds the records in which an attribute has the given value. It returns "" if the
// attribute has no index.
func termOf(index, value string) string {
	switch index {
	case indexID:
		id, _ := chat.ParseClientID(value) // an invalid ID becomes zero, which matches no record
		return user.IDTerm(id)
	case indexUserName:
		return user.KeyTerm(strings.ToLower(value))
	case indexExternal:
		return account.ExternalIDTerm(value)
	case indexEmail:
		return user.EmailTerm(value)
	case indexGroupID, indexGroupName:
		return index + value
	}
	return ""
}

func textOf(v any) string {
	text, _ := v.(string)
	return text
}
