package export

import (
	"context"
	"maps"
	"slices"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/portablejson"
)

// row is a line of per-user data, such as a profile or a setting. No Merkle tree covers it.
type row struct {
	Type  string `json:"type"`
	Kind  string `json:"kind"`
	Value any    `json:"value"`
}

type object = map[string]any

// rowList collects the records of a user's account data for an export.
type rowList []row

func (l *rowList) add(kind string, value any) { *l = append(*l, row{typeRow, kind, value}) }

// rows reads a user's account data. It omits credentials: the password hash and the push subscriptions.
func (c *Cluster) rows(ctx context.Context, u chat.UserID) (all rowList, err error) {
	known, err := c.Accounts.Known(ctx, u)
	if chat.CodeOf(err) == chat.NotFound { // a user who authenticates with external tokens may have no account
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	all.add("account", object{
		"created_ms": known.CreatedMS, "admin": known.Flags&user.Admin != 0, "bot": known.Flags&user.Bot != 0,
		"disabled": known.Flags&user.Disabled != 0, "deleted": known.Flags&user.Deleted != 0,
	})
	for _, s := range known.Sessions {
		all.add("session", object{"device": s.Device, "name": s.Name, "opened_ms": s.OpenedMS, "renewed_ms": s.RenewedMS})
	}
	for _, read := range []func(context.Context, chat.UserID, *rowList) error{
		c.profile, c.profileData, c.availability, c.addresses, c.settings, c.contacts, c.drafts,
	} {
		if err := read(ctx, u, &all); err != nil {
			return nil, err
		}
	}
	return all, nil
}

func (c *Cluster) profile(ctx context.Context, u chat.UserID, to *rowList) error {
	profile, err := c.Accounts.Profile(ctx, u)
	if err != nil || len(profile) == 0 {
		return err
	}
	to.add("profile", portablejson.Embed(profile))
	if !c.Accounts.HasLevel3() {
		return nil
	}
	picture, err := c.Accounts.Picture(ctx, u)
	if len(picture) > 0 {
		to.add("picture", picture)
	}
	return err
}

func (c *Cluster) profileData(ctx context.Context, u chat.UserID, to *rowList) error {
	all, err := c.Accounts.ProfileData(ctx, u)
	if data := all[u]; data != "" {
		to.add("profile_data", data)
	}
	return err
}

func (c *Cluster) availability(ctx context.Context, u chat.UserID, to *rowList) error {
	statuses, err := c.Accounts.Statuses(ctx, u)
	if err != nil {
		return err
	}
	if status := statuses[u]; status != (chat.CustomStatus{}) {
		to.add("status", status)
	}
	pause, err := c.Accounts.DoNotDisturb(ctx, u)
	if pause != (chat.DoNotDisturb{}) {
		to.add("do_not_disturb", pause)
	}
	return err
}

func (c *Cluster) addresses(ctx context.Context, u chat.UserID, to *rowList) error {
	all, err := c.Accounts.Handles(ctx, u)
	for _, address := range all {
		to.add("address", address)
	}
	return err
}

func (c *Cluster) settings(ctx context.Context, u chat.UserID, to *rowList) error {
	all, err := c.Accounts.Settings(ctx, u)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		setting := object{"name": name, "value": portablejson.Embed(all[name])}
		if !utf8.Valid(all[name]) { // earlier releases stored such values, and a JSON string cannot represent them exactly
			setting["base64"] = all[name]
		}
		to.add("setting", setting)
	}
	return err
}

func (c *Cluster) contacts(ctx context.Context, u chat.UserID, to *rowList) error {
	for after := chat.UserID(""); ; {
		page, err := c.Accounts.Contacts(ctx, u, after)
		for _, one := range page {
			to.add("contact", object{"user": one.User, "name": one.Name, "added_ms": one.AddedMS})
			after = one.User
		}
		if err != nil || len(page) < user.ListMax {
			return err
		}
	}
}

func (c *Cluster) drafts(ctx context.Context, u chat.UserID, to *rowList) error {
	all, err := c.Accounts.Drafts(ctx, u)
	for _, d := range all {
		to.add("draft", object{"conv": d.Conv, "thread": d.Thread, "text": d.Text, "time_ms": d.TimeMS})
	}
	return err
}
