package scim

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
)

// changeTries is how many times an update is attempted when concurrent updates conflict with it.
const changeTries = 8

func (c *call) create() (object, error) {
	given, err := c.body()
	if err == nil {
		err = checkUser(c.root, nil, given)
	}
	if err != nil {
		return nil, err
	}
	l := user.Record{Standing: user.Standing{Active: true}}
	_, _ = rand.Read(l.ID[:]) // never fails
	l.ID[6], l.ID[8] = l.ID[6]&0x0f|0x40, l.ID[8]&0x3f|0x80
	if err := c.fill(&l, given); err != nil {
		return nil, err
	}
	if err := c.store(&l, user.Standing{}); err != nil {
		return nil, err
	}
	c.log.Info("provisioned a user through SCIM", "user", l.User, "active", l.Active)
	c.status = http.StatusCreated
	c.header.Set("Location", c.location("/Users/"+l.ID.String()))
	return c.shown(&l)
}

// store saves the record of a user. The argument `was` is the record's previous state, or the zero value for a new record.
func (c *call) store(l *user.Record, was user.Standing) error {
	ctx := c.r.Context()
	if err := c.roster.FollowLink(ctx, l, was); err != nil {
		return err
	}
	if was.ProviderID() == l.ProviderID() { // a link does not make it another person
		was.User = l.User
	}
	activates := l.Active && (!was.Active || was.User != l.User)
	if activates || was.User != l.User { // even an inactive record would bring back the attributes of an erased user
		known, err := c.accounts.Known(ctx, l.User)
		if err != nil && chat.CodeOf(err) != chat.NotFound {
			return err
		}
		if known.Flags&user.Deleted != 0 && (activates || known.Erasure != 0) {
			return &fault{http.StatusConflict, uniqueness, fmt.Sprintf("the account %s was permanently deleted in chatnode, and a user ID cannot be "+
				"used again; give the user a different %s at the identity provider", l.User, c.provider.IDFrom)}
		}
	}
	err := c.roster.PrepareGuest(ctx, l, was.User)
	if err == nil {
		err = c.roster.Set(ctx, l)
	}
	if chat.CodeOf(err) == chat.Exists {
		f := faultOf(err)
		f.detail += "; update or reactivate that user instead, or delete that user first with DELETE " + Path + "/Users/ID"
		return f
	}
	if err == nil && activates {
		if known, _ := c.accounts.Known(ctx, l.User); known.Flags&user.Disabled != 0 { // a failed read only loses the warning
			c.log.Warn("SCIM activated a user whom an administrator has disabled; the account stays disabled until you run chatnode user enable", "user", l.User)
		}
	}
	return err
}

// person is a request about one provisioned user.
type person struct {
	*call
	id string
}

func (p *person) find() (user.Record, error) {
	page, err := p.roster.Read(p.r.Context(), user.RosterQuery{Term: termOf(indexID, p.id), Limit: 1})
	if err != nil {
		return user.Record{}, err
	}
	if len(page.Records) == 0 {
		return user.Record{}, refuse(http.StatusNotFound, "no user has this ID")
	}
	return page.Records[0], nil
}

func (p *person) get() (object, error) {
	l, err := p.find()
	if err != nil {
		return nil, err
	}
	return p.shown(&l)
}

func (p *person) replace() (object, error) {
	return p.change(func(stored, request object) (object, error) { return request, checkUser(p.root, stored, request) })
}

func (p *person) patch() (object, error) {
	return p.change(func(resource, request object) (object, error) { return resource, patch(p.root, resource, request) })
}

// change replaces the user's resource with the result of the function `edit`. It retries if the resource changes concurrently.
func (p *person) change(edit func(resource, request object) (object, error)) (object, error) {
	request, err := p.body()
	if err != nil {
		return nil, err
	}
	for try := 1; ; try++ {
		l, err := p.find()
		if err != nil {
			return nil, err
		}
		was := l.Standing
		resource, err := resourceOf(&l)
		if err != nil {
			return nil, err
		}
		if resource, err = edit(resource, request); deactivates(p.root, resource) {
			err = p.deactivate(&l, resource, err)
		} else if err == nil {
			err = p.update(&l, resource)
		}
		if err == nil {
			p.tell(was, l.Standing)
			return p.shown(&l)
		}
		if chat.CodeOf(err) != chat.Conflict || try == changeTries {
			return nil, err
		}
	}
}

// update stores a new resource in a record. It changes l only if it succeeds.
func (p *person) update(l *user.Record, resource object) error {
	next := *l
	if err := p.fill(&next, resource); err != nil {
		return err
	}
	if err := p.store(&next, l.Standing); err != nil {
		return err
	}
	if !next.Active && next.Address != l.Address {
		p.roster.EndApproval(p.r.Context(), &next)
	}
	*l = next
	return nil
}

// deactivate stores a resource that disables the user. If it is rejected, the user is disabled with the previous attributes (invariant S3).
// skipped is the error of an operation that the resource already lacks.
func (p *person) deactivate(l *user.Record, resource object, skipped error) error {
	err := p.update(l, resource)
	if err != nil && slices.Contains([]int{http.StatusBadRequest, http.StatusConflict}, faultOf(err).status) {
		skipped = err
		userType := textOf(field(resource, "userType"))
		if resource, err = resourceOf(l); err != nil {
			return err
		}
		resource["active"] = false
		if account.IsGuestType(userType) {
			resource["userType"] = strings.TrimSpace(userType)
		}
		err = p.update(l, resource)
	}
	if err == nil && skipped != nil {
		p.log.Warn("deactivated a user through SCIM, but skipped other changes in the request", "user", l.User, "reason", skipped)
	}
	return err
}

func (p *person) tell(was, is user.Standing) {
	switch {
	case was.ProviderID() != is.ProviderID() && was.User == is.User:
		p.log.Info("a SCIM update changed the ID of a linked user; the link follows it", "user", is.User, "identity", is.ProviderID(), "former", was.ProviderID())
	case was.ProviderID() != is.ProviderID():
		p.log.Warn("a SCIM update changed the attribute that determines a user's ID; the previous account was disabled", "user", is.User, "former", was.User)
	case was.Active != is.Active:
		p.log.Info("a SCIM update activated or deactivated a user", "user", is.User, "active", is.Active)
	}
}

func (p *person) remove() (object, error) {
	l, err := p.find()
	if err == nil {
		err = p.roster.Remove(p.r.Context(), l.ID)
	}
	if err == nil {
		p.log.Info("deprovisioned a user through SCIM; the account was disabled", "user", l.User)
		p.status = http.StatusNoContent
	}
	return nil, err
}

// fill updates the stored record of a user from a SCIM User resource. Whether the user is active or a guest stays unchanged unless the
// resource specifies it.
func (c *call) fill(l *user.Record, given object) error {
	cleaned, err := c.root.clean(given)
	if err != nil {
		return err
	}
	resource, _ := cleaned.(object)
	userName, external := textOf(resource["userName"]), textOf(resource["externalId"])
	if strings.TrimSpace(userName) == "" {
		return invalid(invalidValue, "the userName attribute is missing")
	}
	if active, ok := resource["active"].(bool); ok {
		l.Active = active
	}
	resource["active"] = l.Active
	l.Key, l.Name, l.Address, l.Terms = strings.ToLower(userName), nameOf(resource), "", nil
	if stored := account.UserType(l); account.IsGuestType(stored) && strings.TrimSpace(textOf(resource["userType"])) == "" {
		resource["userType"] = stored
	}
	l.Guest = account.IsGuestType(textOf(resource["userType"]))
	if external != "" {
		l.Terms = append(l.Terms, termOf(indexExternal, external))
	}
	emails, _ := resource["emails"].([]any)
	for _, v := range emails {
		email := v.(object)
		if address := textOf(email["value"]); address != "" {
			l.Terms = append(l.Terms, termOf(indexEmail, address))
			if l.Address == "" || email["primary"] == true {
				l.Address = address
			}
		}
	}
	if err := c.identify(l, map[string]string{ByExternalID: external, ByUserName: userName, ByEmail: l.Address}[c.provider.IDFrom]); err != nil {
		return err
	}
	l.Resource, err = json.Marshal(resource)
	return err
}

// identify sets the user ID of a SCIM record to the provider's prefix plus the value of one attribute (invariant S1). An existing record
// keeps its user ID if that attribute is missing or equals the record's SCIM ID. An inactive record also keeps its user ID, because
// Microsoft Entra prefixes the userName of a deleted user with a number.
func (c *call) identify(l *user.Record, value string) (err error) {
	id := c.provider.Prefix + value
	switch {
	case l.User != "" && (value == "" || value == l.ID.String() || !l.Active):
		return nil
	case value == "":
		return invalid(invalidValue,
			"%s is required because it determines the user ID; map it to the value that identifies the user in single sign-on", c.provider.IDFrom)
	case !chat.ValidUserID(id):
		return invalid(invalidValue, "%s yields the invalid user ID %.200q; a user ID must be %s", c.provider.IDFrom, id, chat.UserIDRule)
	case c.provider.byAddress && l.ProviderID() != chat.UserID(id):
		l.User, err = c.accounts.UserOfAddress(c.r.Context(), chat.UserID(id))
	default:
		l.User = chat.UserID(id)
	}
	l.Identity = "" // until the record is stored
	return err
}

// nameOf returns the display name in a resource, or "" if it has none.
func nameOf(resource object) string {
	name, _ := resource["name"].(object)
	return cmp.Or(
		account.FitName(textOf(resource["displayName"])), account.FitName(textOf(name["formatted"])),
		account.FitName(textOf(name["givenName"])+" "+textOf(name["familyName"])),
	)
}

func resourceOf(l *user.Record) (resource object, err error) {
	if err := json.Unmarshal(l.Resource, &resource); err != nil {
		return nil, chat.E("scim", chat.Corrupt, "the stored SCIM resource is corrupt", err)
	}
	return resource, nil
}

// whole returns the resource of a record, including the id and meta attributes that the server adds.
func (c *call) whole(l *user.Record) (object, error) {
	resource, err := resourceOf(l)
	if err != nil {
		return nil, err
	}
	resource["id"], resource["meta"] = l.ID.String(), c.datedMeta("User", "/Users/"+l.ID.String(), l.CreatedMS, l.Stamp)
	return resource, nil
}

// resourcesOf returns the resources of provisioned users, including the read-only attribute `groups`.
func (c *call) resourcesOf(records []user.Record) (resources []object, err error) {
	var memberships map[chat.ClientID][]user.Membership
	if c.status != http.StatusCreated { // a new user is in no group
		ids := make([]chat.ClientID, len(records))
		for i := range records {
			ids[i] = records[i].ID
		}
		if memberships, err = c.roster.Memberships(c.r.Context(), ids); err != nil {
			return nil, err
		}
	}
	for i := range records {
		resource, err := c.whole(&records[i])
		if err != nil {
			return nil, err
		}
		var groups []any
		for _, m := range memberships[records[i].ID] {
			groups = append(groups, object{"value": m.Group.String(), "display": m.Name, "type": "direct", "$ref": c.location("/Groups/" + m.Group.String())})
		}
		if groups != nil {
			resource["groups"] = groups
		}
		resources = append(resources, resource)
	}
	return resources, nil
}

// shown returns the resource of a record, limited to the attributes that the request selects.
func (c *call) shown(l *user.Record) (object, error) {
	resources, err := c.resourcesOf([]user.Record{*l})
	if err != nil {
		return nil, err
	}
	query := c.r.URL.Query()
	return c.selection(query.Get("attributes"), query.Get("excludedAttributes")).of(resources[0]), nil
}
