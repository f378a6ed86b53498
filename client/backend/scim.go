package backend

import (
	"context"
	"iter"
	"net/http"
	"net/url"

	"github.com/chatnode/chatnode/chat"
)

const scimPath = "/v1/admin/scim"

// SCIMGroup is a group that an identity provider has provisioned through SCIM.
type SCIMGroup struct {
	ID         string        `json:"id"`          // the group's SCIM ID
	Name       string        `json:"name"`        // the group's display name
	ExternalID string        `json:"external_id"` // the group's ID at the identity provider
	Provider   string        `json:"provider"`    // the prefix of the identity provider's user IDs
	Members    int           `json:"members"`     // the number of members
	Mappings   []SCIMMapping `json:"mappings"`    // the conversations that the group is mapped to
}

// SCIMMapping is a conversation that a SCIM group is mapped to. The counts cover all of the provider's groups that are mapped to it.
type SCIMMapping struct {
	Conv      chat.ConvID `json:"conv"`       // the conversation's ID
	Pending   bool        `json:"pending"`    // the latest changes have not been applied yet
	Banned    int         `json:"banned"`     // users who were not added because they are banned
	OverLimit int         `json:"over_limit"` // users who were not added because the conversation is full
	LastOwner bool        `json:"last_owner"` // the only owner has left the groups, but was not removed

	MembersMax int `json:"members_max"` // the member limit, if users are over it
}

// SCIMGroups yields the SCIM groups whose name contains text, oldest first. It stops after the first error.
func (c *Client) SCIMGroups(ctx context.Context, text string) iter.Seq2[SCIMGroup, error] {
	return eachListed(text, func(query url.Values) ([]SCIMGroup, string, error) {
		var page struct {
			Groups []SCIMGroup
			Next   string
		}
		err := c.Do(ctx, Request{Path: scimPath + "/groups", Query: query}, &page)
		return page.Groups, page.Next, err
	})
}

// MapSCIMGroup keeps the members of a SCIM group in a conversation. group is the group's ID or name. The members are added in the background.
func (c *Client) MapSCIMGroup(ctx context.Context, group string, conv chat.ConvID) error {
	return c.Do(ctx, Request{Method: http.MethodPost, Path: scimPath + "/map", Body: map[string]any{"group": group, "conv": conv}, Idempotent: true}, nil)
}

// UnmapSCIMGroup reverses [Client.MapSCIMGroup]. The users whom the mapping added are removed, unless they are in another mapped group.
func (c *Client) UnmapSCIMGroup(ctx context.Context, group string, conv chat.ConvID) error {
	return c.Do(ctx, Request{Method: http.MethodPost, Path: scimPath + "/unmap", Body: map[string]any{"group": group, "conv": conv}, Idempotent: true}, nil)
}
