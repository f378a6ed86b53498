package scim

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"

	filter "github.com/scim2/filter-parser/v2"

	"github.com/chatnode/chatnode/fsm/user"
)

func (c *call) list() (object, error) {
	// Reject a malformed query instead of dropping its filter. Without the filter all users would match, and the provider would
	// mistake the first one for the user that it is looking for.
	query, err := url.ParseQuery(strings.ReplaceAll(c.r.URL.RawQuery, ";", "%3B"))
	if err != nil {
		return nil, invalid(invalidFilter, "the query string has invalid percent-encoding")
	}
	if len(query["filter"]) > 1 {
		return nil, invalid(invalidFilter, "the query has several filters; combine them with and")
	}
	asked := object{}
	for name := range query {
		asked[name] = query.Get(name)
	}
	return c.query(asked)
}

func (c *call) search() (object, error) {
	asked, err := c.body()
	if err != nil {
		return nil, err
	}
	return c.query(asked)
}

// query lists the provisioned users or groups in the order in which they were added.
func (c *call) query(asked object) (object, error) {
	start, err := number(asked, "startIndex", 1)
	count, errCount := number(asked, "count", pageUsual)
	if err := cmp.Or(err, errCount, checkSpelling(asked, "filter")); err != nil {
		return nil, err
	}
	start, count = max(start, 1), min(max(count, 0), pageMax)
	query := c.queryUsers
	if c.schema == c.groupRoot {
		query = c.queryGroups
	}
	wanted := c.selection(commas(field(asked, "attributes")), commas(field(asked, "excludedAttributes")))
	found, total, err := query(field(asked, "filter"), start-1, count, wanted)
	if err != nil {
		return nil, err
	}
	return listOf(found, total, start), nil
}

// queryUsers returns a page of the users that match a filter. text is nil if there is no filter.
func (c *call) queryUsers(text any, skip, count int, wanted selection) (found []object, total int, err error) {
	if text == nil {
		found, total, err = c.page(skip, count)
	} else {
		found, total, err = c.filtered(strings.TrimSpace(textOf(text)), skip, count)
	}
	for i := range found {
		found[i] = wanted.of(found[i])
	}
	return found, total, err
}

func (c *call) page(skip, count int) (found []object, total int, err error) {
	q := user.RosterQuery{Skip: uint64(skip), Limit: max(count, 1)}
	total, err = c.each(q, func(resource object) bool {
		found = append(found, resource)
		return len(found) < count
	})
	return found[:min(count, len(found))], total, err
}

func (c *call) filtered(text string, skip, count int) (found []object, total int, err error) {
	wanted, err := parseFilter(c.root, text)
	if err != nil {
		return nil, 0, err
	}
	_, err = c.each(user.RosterQuery{Term: wanted.term, Limit: user.ListMax}, func(resource object) bool {
		if wanted.holds(resource) {
			if total++; total > skip && len(found) < count {
				found = append(found, resource)
			}
		}
		return true
	})
	return found, total, err
}

// each calls fn for each resource that a query finds, until fn returns false. It returns the total number of users that the identity
// provider has provisioned.
func (c *call) each(q user.RosterQuery, fn func(object) (more bool)) (total int, err error) {
	for {
		page, err := c.roster.Read(c.r.Context(), q)
		if err != nil {
			return 0, err
		}
		resources, err := c.resourcesOf(page.Records)
		if err != nil {
			return 0, err
		}
		for i, resource := range resources {
			if !fn(resource) {
				return int(page.Total), nil
			}
			q.After, q.Skip = page.Records[i].Number, 0
		}
		if !page.More {
			return int(page.Total), nil
		}
	}
}

// listOf builds a ListResponse. Okta requires its counts to be JSON numbers, and requires Resources even if it is empty.
func listOf(resources []object, total, start int) object {
	return object{
		"schemas": []string{"urn:ietf:params:scim:api:messages:2.0:ListResponse"}, "Resources": append([]object{}, resources...),
		"totalResults": total, "startIndex": start, "itemsPerPage": len(resources),
	}
}

func number(asked object, name string, usual int) (int, error) {
	v := field(asked, name)
	if v == nil || v == "" {
		return usual, nil
	}
	n, err := strconv.ParseInt(fmt.Sprint(v), 10, 32)
	if err != nil && !errors.Is(err, strconv.ErrRange) { // a value that is out of range is clamped
		return 0, invalid(invalidValue, "the parameter %s must be an integer", name)
	}
	return int(n), nil
}

// commas converts a list from the body of a search to the comma-separated form of a query parameter.
func commas(v any) string {
	list, ok := v.([]any)
	if !ok {
		return textOf(v)
	}
	names := make([]string, len(list))
	for i := range list {
		names[i] = textOf(list[i])
	}
	return strings.Join(names, ",")
}

// selection lists the attributes to include in a response, or to exclude from it (RFC 7644, section 3.9).
type selection struct {
	urn   string // the resource's core schema
	named tree
	only  bool
}

// tree is a set of attribute names. A name that maps to nil stands for all of its sub-attributes.
type tree map[string]tree

func (c *call) selection(only, without string) selection {
	s := selection{urn: urnCore + c.schema.name, named: tree{}, only: only != ""}
	names := cmp.Or(only, without)
	for name := range strings.SplitSeq(names[:min(len(names), filterBytesMax)], ",") {
		if path, err := filter.ParseAttrPath([]byte(strings.TrimSpace(name))); err == nil {
			s.named.add(c.schema.resolve(path))
		}
	}
	return s
}

func (t tree) add(way []*attribute) {
	if len(way) == 0 {
		return
	}
	name := way[0].name
	switch sub, had := t[name]; {
	case len(way) == 1:
		t[name] = nil
	case !had:
		t[name] = tree{}
		t[name].add(way[1:])
	case sub != nil:
		sub.add(way[1:])
	}
}

// includes reports whether the selection keeps a sub-attribute of an attribute.
func (s selection) includes(name, subName string) bool {
	sub, named := s.named[name]
	if sub != nil {
		_, named = sub[subName]
	}
	return named == s.only
}

// of applies the selection to a resource, and sets the resource's schemas.
func (s selection) of(resource object) object {
	id := resource["id"]
	s.cut(resource, s.named)
	schemas := []string{s.urn}
	if resource[urnEnterprise] != nil {
		schemas = append(schemas, urnEnterprise)
	}
	resource["id"], resource["schemas"] = id, schemas
	return resource
}

func (s selection) cut(v any, named tree) {
	switch v := v.(type) {
	case []any:
		for _, one := range v {
			s.cut(one, named)
		}
	case object:
		for name := range v {
			if sub, is := named[name]; sub != nil {
				s.cut(v[name], sub)
			} else if is != s.only {
				delete(v, name)
			}
		}
	}
}
