package session

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

type capability struct {
	name    string
	since   fsm.Level           // set only for a feature of the unreleased level
	enabled func(*Session) bool // nil unless the feature depends on the node's settings
}

// capabilities lists the optional features in the order in which the welcome frame announces them. Add new ones at the end, and describe
// them in docs/reference/websocket-api.md.
var capabilities = withPermissions([]capability{
	{name: "presence"},
	{name: "feed"},
	{name: "marks"},
	{name: "messages"},
	{name: "search"},
	{name: "drafts"},
	{name: "prefix"},
	{name: "people"},
	{name: "notify"},
	{name: "forward"},
	{name: "saved"},
	{name: "reactions"},
	{name: "drop_preview"},
	{name: "sealed"},
	{name: "private", enabled: func(s *Session) bool { return s.deps.Sender.Privacy().Allowed || s.deps.Sender.Privacy().Only }},
	{name: "private_only", enabled: func(s *Session) bool { return s.deps.Sender.Privacy().Only }},
	{name: "previews", enabled: func(s *Session) bool { return s.deps.Sender.Previews() != nil }},
	{name: "incoming_webhooks"},
	{name: "import"},
	{name: "before_send", enabled: func(s *Session) bool { return s.deps.Sender.BeforeSend() != nil }},
	{name: "data"},
	{name: "streaming"},
	{name: "edit_content_type"},
	{name: "availability"},
	{name: "push_locale"},
	{name: "permissions"},
	{name: "channels"},
	{name: "admin_user_search"},
	{name: "scim_groups"},
	{name: "moderation"},
	{name: "changes"},
	{name: "search_operators"},
	{name: "large_channels"},
	{name: "archived_channels"},
	{name: "multiple_reactions"},
	{name: "threads"},
	{name: "presence_do_not_disturb"},
	{name: "email_notices"},
	{name: "last_message"},
	{name: "member_permissions"},
	{name: "guests"},
	{name: "scheduled"},
	{name: "custom_emoji"},
	{name: "webhook_takeover"},
	{name: "app"},
	{name: "restricted_tokens"},
	{name: "erase_all"},
	{name: "reports", enabled: func(s *Session) bool { return s.deps.Sender.Reports() != nil }},
	{name: "email", enabled: func(s *Session) bool { return s.deps.Email }},
	{name: "files", enabled: func(s *Session) bool { return s.deps.Sender.FileBytes() > 0 }},
	{name: "feed_filters"},
	{name: "confined_tokens"},
	{name: "push_app_options"},
	{name: "push_shared"},
	{name: "two_factor"},
	{name: "user_groups"},
	{name: "search_public"},
	{name: "sso_linking"},
	{name: "nested_filters"},
	{name: "bots"},
	{name: "buttons"},
	{name: "polls"},
	{name: "keep_unread"},
	{name: "inline_clicks"},
	{name: "poll_moderation"},
	{name: "visitor_email", enabled: func(s *Session) bool { return s.deps.EmailNotices }},
	{name: "unread_reactions"},
	{name: "seen_messages"},
	{name: "calls", enabled: func(s *Session) bool { return s.deps.Calls }},
	{name: "list_search", since: fsm.Level10},
})

// withPermissions appends the features that only [chat.PermissionFields] declares.
func withPermissions(list []capability) []capability {
	for _, f := range chat.PermissionFields {
		if !slices.ContainsFunc(list, func(c capability) bool { return c.name == f.Feature }) {
			list = append(list, capability{f.Feature, fsm.Level(f.Level), nil})
		}
	}
	return list
}

// features returns the names of the capabilities that are available now.
func (s *Session) features() []string {
	level, names := s.deps.Backend.Level(), make([]string, 0, len(capabilities))
	for _, c := range capabilities {
		if level >= c.since && (c.enabled == nil || c.enabled(s)) {
			names = append(names, c.name)
		}
	}
	return names
}
