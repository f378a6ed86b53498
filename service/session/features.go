package session

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

type capability struct {
	name    string
	since   fsm.Level           // the lowest feature level, or 0 for any
	enabled func(*Session) bool // nil unless the feature depends on the node's settings
}

// capabilities lists the optional features in the order in which the welcome frame announces them. Add new ones at the end, and describe
// them in docs/reference/websocket-api.md.
var capabilities = withPermissions([]capability{
	{"presence", 0, nil},
	{"feed", fsm.Level2, nil},
	{"marks", fsm.Level2, nil},
	{"messages", fsm.Level2, nil},
	{"search", fsm.Level2, nil},
	{"drafts", fsm.Level3, nil},
	{"prefix", fsm.Level3, nil},
	{"people", fsm.Level3, nil},
	{"notify", fsm.Level3, nil},
	{"forward", fsm.Level3, nil},
	{"saved", fsm.Level3, nil},
	{"reactions", fsm.Level3, nil},
	{"drop_preview", fsm.Level3, nil},
	{"sealed", fsm.Level3, nil},
	{"private", fsm.Level3, func(s *Session) bool { return s.deps.Sender.Privacy().Allowed || s.deps.Sender.Privacy().Only }},
	{"private_only", fsm.Level3, func(s *Session) bool { return s.deps.Sender.Privacy().Only }},
	{"previews", fsm.Level3, func(s *Session) bool { return s.deps.Sender.Previews() != nil }},
	{"incoming_webhooks", fsm.Level4, nil},
	{"import", fsm.Level4, nil},
	{"before_send", fsm.Level4, func(s *Session) bool { return s.deps.Sender.BeforeSend() != nil }},
	{"data", fsm.Level4, nil},
	{"streaming", fsm.Level4, nil},
	{"edit_content_type", fsm.Level4, nil},
	{"availability", fsm.Level4, nil},
	{"push_locale", fsm.Level4, nil},
	{"permissions", fsm.Level4, nil},
	{"channels", fsm.Level4, nil},
	{"admin_user_search", fsm.Level4, nil},
	{"scim_groups", fsm.Level4, nil},
	{"moderation", fsm.Level4, nil},
	{"changes", fsm.Level4, nil},
	{"search_operators", fsm.Level5, nil},
	{"large_channels", fsm.Level5, nil},
	{"archived_channels", fsm.Level5, nil},
	{"multiple_reactions", fsm.Level5, nil},
	{"threads", fsm.Level5, nil},
	{"presence_do_not_disturb", fsm.Level5, nil},
	{"email_notices", fsm.Level5, nil},
	{"last_message", fsm.Level6, nil},
	{"member_permissions", fsm.Level6, nil},
	{"guests", fsm.Level6, nil},
	{"scheduled", fsm.Level6, nil},
	{"custom_emoji", fsm.Level6, nil},
	{"webhook_takeover", fsm.Level7, nil},
	{"app", fsm.Level4, nil},
	{"restricted_tokens", fsm.Level4, nil},
	{"erase_all", fsm.Level4, nil},
	{"reports", fsm.Level4, func(s *Session) bool { return s.deps.Sender.Reports() != nil }},
	{"email", fsm.Level5, func(s *Session) bool { return s.deps.Email }},
	{"files", fsm.Level3, func(s *Session) bool { return s.deps.Sender.FileBytes() > 0 }},
	{"feed_filters", fsm.Level7, nil},
	{"confined_tokens", fsm.Level7, nil},
	{"push_app_options", fsm.Level7, nil},
	{"push_shared", fsm.Level8, nil},
	{"two_factor", fsm.Level7, nil},
	{"user_groups", fsm.Level7, nil},
	{"search_public", fsm.Level7, nil},
	{"sso_linking", fsm.Level8, nil},
	{"nested_filters", fsm.Level8, nil},
	{"bots", fsm.Level8, nil},
	{"buttons", fsm.Level8, nil},
	{"polls", fsm.Level8, nil},
	{"keep_unread", fsm.Level9, nil},
	{"inline_clicks", fsm.Level9, nil},
	{"poll_moderation", fsm.Level9, nil},
	{"visitor_email", fsm.Level9, func(s *Session) bool { return s.deps.EmailNotices }},
	{"unread_reactions", fsm.Level9, nil},
	{"seen_messages", fsm.Level9, nil},
	{"calls", fsm.Level9, func(s *Session) bool { return s.deps.Calls }},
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
