package scim

import (
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
)

// Limits of requests that change a group. They are higher than those for users, because a request can list all members.
const (
	groupBodyBytesMax  = 16 << 20                 // fits the most members with their display names
	groupOperationsMax = 2 * user.GroupMembersMax // authentik sends one operation for each added or removed member
	groupChangesMax    = 4                        // concurrent requests; further requests wait, because each can take much memory
)

// serveGroups returns the handlers of a path below /Groups.
func (c *call) serveGroups(id string) map[string]func() (object, error) {
	c.schema = c.groupRoot
	switch id {
	case "":
		return map[string]func() (object, error){http.MethodGet: c.list, http.MethodPost: c.limited(c.createGroup)}
	case ".search":
		return map[string]func() (object, error){http.MethodPost: c.search}
	}
	g := &group{call: c}
	g.id, _ = chat.ParseClientID(id) // an invalid ID becomes zero, which matches no group
	return map[string]func() (object, error){
		http.MethodGet: g.get, http.MethodPut: c.limited(g.replace), http.MethodPatch: c.limited(g.patch), http.MethodDelete: g.remove,
	}
}

// limited returns a handler that accepts a large request body, and therefore waits until few others are running.
func (c *call) limited(serve func() (object, error)) func() (object, error) {
	return func() (object, error) {
		select {
		case c.groupChanges <- struct{}{}:
			defer func() { <-c.groupChanges }()
		case <-c.r.Context().Done():
			return nil, chat.E("scim", chat.Canceled, "the client canceled the request", c.r.Context().Err())
		}
		c.bodyLimit = groupBodyBytesMax
		return serve()
	}
}

// newGroupID returns a version 7 UUID. Groups are listed by ID, so a new group does not shift the pages that a provider is reading.
func newGroupID(now time.Time) (id chat.ClientID) {
	binary.BigEndian.PutUint64(id[:], uint64(now.UnixMilli())<<16)
	_, _ = rand.Read(id[6:]) // never fails
	id[6], id[8] = id[6]&0x0f|0x70, id[8]&0x3f|0x80
	return id
}

func (c *call) createGroup() (object, error) {
	g := &group{call: c, id: newGroupID(c.roster.Now())}
	edit, err := g.readResource()
	if err != nil {
		return nil, err
	}
	edit.Create = true
	done, err := c.roster.EditGroup(c.r.Context(), g.id, edit.GroupEdit)
	if err != nil {
		return nil, err
	}
	c.log.Info("provisioned a group through SCIM", "scim_group", g.id.String())
	// An error status would hide the new group's ID from the provider. The response shows which members the group has.
	g.logSkipped(edit, done)
	c.status = http.StatusCreated
	c.header.Set("Location", c.location("/Groups/"+g.id.String()))
	return g.get()
}

// group is a request about one SCIM group.
type group struct {
	*call
	id chat.ClientID
}

// groupError gives a `not_found` error the right text for a group.
func groupError(err error) error {
	if chat.CodeOf(err) == chat.NotFound {
		return refuse(http.StatusNotFound, "no group has this ID")
	}
	return err
}

func (g *group) get() (object, error) {
	stored, err := g.roster.Group(g.r.Context(), g.id)
	if err != nil {
		return nil, groupError(err)
	}
	query := g.r.URL.Query()
	return g.shownGroup(&stored, g.selection(query.Get("attributes"), query.Get("excludedAttributes")))
}

// readResource converts a complete group in the request body to an edit. A resource without the attribute `members` keeps the members,
// so that a provider that only renames a group does not lock everyone out of its channels.
func (g *group) readResource() (*groupEdit, error) {
	given, err := g.body()
	if err != nil {
		return nil, err
	}
	edit := newGroupEdit(g.schema)
	edit.ExternalID = new("")
	if err := edit.applyEach(opReplace, given); err != nil {
		return nil, err
	}
	if edit.Name == "" {
		return nil, invalid(invalidValue, "the displayName attribute is missing")
	}
	return edit, nil
}

func (g *group) replace() (object, error) {
	edit, err := g.readResource()
	if err == nil {
		err = g.store(edit)
	}
	if err != nil {
		return nil, err
	}
	return g.get()
}

func (g *group) patch() (object, error) {
	request, err := g.body()
	if err != nil {
		return nil, err
	}
	edit := newGroupEdit(g.schema)
	if err := eachOperation(request, groupOperationsMax, edit.apply); err != nil {
		return nil, err
	}
	if err := g.store(edit); err != nil {
		return nil, err
	}
	if g.r.URL.Query().Has("attributes") { // RFC 7644, section 3.5.2
		return g.get()
	}
	g.status = http.StatusNoContent
	return nil, nil
}

// store applies an edit, or rejects all of it (invariant S5).
func (g *group) store(edit *groupEdit) error {
	if len(edit.malformed) > 0 {
		return invalid(invalidValue, "nothing was changed, because %s", edit.notAdded(user.GroupChange{}))
	}
	done, err := g.roster.EditGroup(g.r.Context(), g.id, edit.GroupEdit)
	if rejected, ok := errors.AsType[*account.RejectedMembers](err); ok {
		return invalid(invalidValue, "nothing was changed, because %s", edit.notAdded(rejected.GroupChange))
	}
	if err != nil {
		return groupError(err)
	}
	if !done.Removes && len(done.OverLimit) > 0 {
		return refuse(http.StatusServiceUnavailable, "a concurrent request reached a limit, so some members were not added; repeat the request")
	}
	g.logSkipped(edit, done)
	return nil
}

// logSkipped logs what a successful request left out, because a SCIM response cannot carry warnings.
func (g *group) logSkipped(edit *groupEdit, done account.GroupResult) {
	if reason := edit.notAdded(done.GroupChange); reason != "" {
		g.log.Warn("a SCIM group lists members that could not be added", "scim_group", g.id.String(), "reason", reason)
	}
	if done.NotRenamed != nil {
		g.log.Warn("changed the members of a SCIM group, but not its displayName or externalId", "scim_group", g.id.String(), "reason", done.NotRenamed)
	}
}

func (g *group) remove() (object, error) {
	if err := g.roster.DeleteGroup(g.r.Context(), g.id); err != nil {
		return nil, groupError(err)
	}
	g.log.Info("deleted a group through SCIM", "scim_group", g.id.String())
	g.status = http.StatusNoContent
	return nil, nil
}

// notAdded explains which members the edit cannot add. It returns "" if there are none.
func (e *groupEdit) notAdded(done user.GroupChange) string {
	const named = 5
	var reasons []string
	explain := func(ids []string, records []chat.ClientID, reason string) {
		for _, id := range records {
			ids = append(ids, id.String())
		}
		if len(ids) > 0 {
			reasons = append(reasons, fmt.Sprintf("%d of the members, including %.300q, %s", len(ids), strings.Join(ids[:min(len(ids), named)], ", "), reason))
		}
	}
	explain(e.malformed, done.Unknown, "are not the SCIM IDs of provisioned users; provision them or remove them (nested groups are not supported)")
	explain(nil, done.OverLimit, fmt.Sprintf("exceed the limit of %d members per group or %d groups per user", user.GroupMembersMax, user.GroupsPerUserMax))
	return strings.Join(reasons, ", and ")
}

// groupResource returns the resource of a group, without its members.
func (c *call) groupResource(g *user.Group) object {
	resource := object{
		"id": g.ID.String(), "displayName": g.Name, "meta": c.datedMeta("Group", "/Groups/"+g.ID.String(), g.CreatedMS, g.Stamp),
	}
	if g.ExternalID != "" {
		resource["externalId"] = g.ExternalID
	}
	return resource
}

// member is an element of a group's `members` attribute. It takes far less memory than an object.
type member struct {
	Value string `json:"value"`
}

// shownGroup returns the selected attributes of a group. An empty group has an empty list of members, because authentik adds no members
// to a group that lacks the attribute.
func (c *call) shownGroup(g *user.Group, wanted selection) (object, error) {
	resource := wanted.of(c.groupResource(g))
	if !wanted.includes("members", "value") {
		return resource, nil
	}
	stored, err := c.roster.GroupMembers(c.r.Context(), g.ID)
	members := make([]member, len(stored))
	for i, m := range stored {
		members[i].Value = m.Record.String()
	}
	resource["members"] = members
	return resource, err
}

// groupEdit collects the operations of a request as one change to a group.
type groupEdit struct {
	account.GroupEdit
	schema    *attribute
	malformed []string // values that the request adds or removes as members, but that cannot be SCIM IDs
}

func newGroupEdit(schema *attribute) *groupEdit {
	return &groupEdit{GroupEdit: account.GroupEdit{Members: make(map[chat.ClientID]bool)}, schema: schema}
}
