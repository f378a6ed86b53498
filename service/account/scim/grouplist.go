package scim

import (
	"strings"

	filter "github.com/scim2/filter-parser/v2"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
)

// pageMembersSoft ends a page of groups early, which limits the size of a response that includes members.
const pageMembersSoft = 2 * user.GroupMembersMax

// queryGroups returns a page of the groups that match a filter, oldest first. text is nil if there is no filter.
func (c *call) queryGroups(text any, skip, count int, wanted selection) (found []object, total int, err error) {
	q, matches := user.GroupsQuery{}, func(*user.Group) bool { return true }
	if text != nil {
		if q, matches, err = c.groupFilter(strings.TrimSpace(textOf(text))); err != nil {
			return nil, 0, err
		}
	}
	for members, more := 0, true; more; {
		page, err := c.roster.Groups(c.r.Context(), q)
		if err != nil {
			return nil, 0, err
		}
		for _, g := range page.Groups {
			q.After = g.ID
			if !matches(&g) {
				continue
			}
			if total++; total <= skip || len(found) == count || members >= pageMembersSoft {
				continue
			}
			resource, err := c.shownGroup(&g, wanted)
			if err != nil {
				return nil, 0, err
			}
			shown, _ := resource["members"].([]member)
			found, members = append(found, resource), members+len(shown)
		}
		more = page.More
	}
	return found, total, nil
}

// groupFilter returns the query that finds the candidates for a filter, and the function that tests each candidate. The test sees only the
// members that the filter names, so that Microsoft Entra can check one membership without all members being read.
func (c *call) groupFilter(text string) (q user.GroupsQuery, matches func(*user.Group) bool, err error) {
	e, err := parseExpression(text)
	if err != nil {
		return q, nil, err
	}
	wanted, err := compile(c.schema, e)
	if err != nil {
		return q, nil, err
	}
	if id, ok := strings.CutPrefix(wanted.term, indexGroupID); ok {
		q.ID, _ = chat.ParseClientID(id) // an invalid ID becomes zero, and the test then rejects every group
	} else if name, ok := strings.CutPrefix(wanted.term, indexGroupName); ok {
		q.Name = name
	}
	values, ok := c.namedMembers(e)
	if !ok {
		return q, nil, invalid(invalidFilter, `members can be compared only by ID, as in members[value eq "ID"]`)
	}
	var records []chat.ClientID
	for _, v := range values {
		if id, err := chat.ParseClientID(v); err == nil {
			records = append(records, id)
		}
	}
	memberships, err := c.roster.Memberships(c.r.Context(), records)
	members := make(map[chat.ClientID][]any)
	for record, list := range memberships {
		for _, m := range list {
			members[m.Group] = append(members[m.Group], object{"value": record.String()})
		}
	}
	return q, func(g *user.Group) bool {
		resource := c.groupResource(g)
		resource["members"] = members[g.ID]
		return wanted.holds(resource)
	}, err
}

// namedMembers returns the IDs with which a filter compares members. ok is false if the filter tests members in any other way.
func (c *call) namedMembers(e filter.Expression) (values []string, ok bool) {
	switch e := e.(type) {
	case *filter.NotExpression:
		return c.namedMembers(e.Expression)
	case *filter.LogicalExpression:
		left, leftOK := c.namedMembers(e.Left)
		right, rightOK := c.namedMembers(e.Right)
		return append(left, right...), leftOK && rightOK
	case *filter.ValuePath:
		if c.schema.resolve(e.AttributePath)[0].name == "members" {
			return equalValues(e.ValueFilter)
		}
	case *filter.AttributeExpression:
		if way := c.schema.resolve(e.AttributePath); way[0].name == "members" {
			text, isText := e.CompareValue.(string)
			return []string{text}, isText && e.Operator == filter.EQ && (len(way) == 1 || way[1].name == "value")
		}
	}
	return nil, true
}
