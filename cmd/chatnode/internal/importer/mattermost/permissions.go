package mattermost

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
)

type role struct {
	Name        string   `json:"name"`
	Permissions []string `json:"permissions"`
}

type scheme struct {
	Name   string `json:"name"`
	Member role   `json:"default_channel_user_role"`
}

// defaultPermissions apply to an export without roles.
var defaultPermissions = []string{
	"create_post", "use_channel_mentions",
	"manage_public_channel_members", "manage_private_channel_members", "manage_public_channel_properties", "manage_private_channel_properties",
}

// permissions returns what the members of a channel may do. A team's scheme replaces that of the system, and a channel's scheme restricts it.
// A scheme that is not in the export grants nothing.
func (x *export) permissions(ch *channel) (_ chat.Permissions, assumed bool) {
	inTeam := x.schemes[x.teams[ch.Team].Scheme]
	if assumed = inTeam == nil; assumed && x.teams[ch.Team].Scheme == "" {
		inTeam = defaultPermissions
	}
	inChannel, visibility := inTeam, "private"
	if ch.Scheme != "" {
		inChannel = x.schemes[ch.Scheme]
	}
	if ch.Type == "O" {
		visibility = "public"
	}
	who := func(granted []string, name string) chat.Permission {
		switch {
		case inTeam == nil || granted == nil:
			return ""
		case slices.Contains(inTeam, name) && slices.Contains(granted, name):
			return chat.PermitMembers
		}
		return chat.PermitAdmins
	}
	return chat.Permissions{
		Post: who(inChannel, "create_post"), Invite: who(inChannel, "manage_"+visibility+"_channel_members"), Everyone: who(inChannel, "use_channel_mentions"),
		PinMessages: chat.PermitMembers, SetTopic: who(inTeam, "manage_"+visibility+"_channel_properties"),
	}, assumed || inChannel == nil
}
