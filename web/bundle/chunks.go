package main

import (
	"fmt"
	"slices"
	"strings"
)

// chunks groups the modules that the web client loads with import() into files that are downloaded together. A module that is
// not listed becomes a file of its own. The names of the files are stable across releases, because a page that was opened before
// an upgrade requests them from upgraded nodes.
//
// A module that two chunks import, and that the main script does not, is copied into both. Such a module must not have state.
var chunks = map[string][]string{
	// Frequently used components, which are downloaded as soon as the page is idle.
	"js/lazy/everyday.js": {
		"composer/attached-urls.js", "composer/autocomplete.js", "composer/draft-context.js", "composer/formatting.js", "composer/hints.js",
		"conversation/activity.js", "conversation/closed-notice.js", "conversation/empty-state.js", "conversation/history-alert.js",
		"commands/runner.js", "composer/stacking.js", "conversation/guest-notice.js",
		"conversation/jump-buttons.js", "conversation/status-line.js", "conversation/timeline-keys.js", "conversation/unknown-user-notice.js",
		"conversation/open-reply.js", "drafts/conflict.js", "list/first-steps.js", "list/list-keys.js", "pages/main-page.js", "pages/read-all.js",
		"messages/copy-button.js", "messages/message-menu.js", "messages/send-delay.js", "messages/send-failure.js", "messages/stream-status.js",
		"messages/highlighted.js", "messages/new-replies.js",
		"attachments/external-files.js", "people/profile-cards.js", "composer/poll-dialog.js", "messages/controls.js", "messages/webhook-author.js",
		"channels/references.js", "conversation/topic.js", "moderation/reports-notice.js", "scheduled/buttons.js",
		"list/list-footer.js", "list/more-unread.js", "list/row-delivery.js", "list/sidebar-menus.js",
		"notifications/conversation-menu.js", "search/quick-switcher.js", "shell/background.js", "state/device-sync.js", "ui/menu.js",
		"calls/header-buttons.js",
	},
	"js/lazy/sharing.js": {"composer/draft-preview.js", "messages/delete-dialog.js", "messages/forward.js", "messages/link-preview.js", "messages/reactions.js"},
	// What ui/lazy.js loads together with every component.
	"js/lazy/icons.js": {"i18n/error-messages.js", "ui/extra-icons.js"},
	// Panels, dialogs and settings.
	"js/lazy/index.js": {
		"attachments/optional.js", "conversation/thread-panel.js", "details/details-panel.js", "details/history-panel.js",
		"details/pins-panel.js", "invitations/invite-dialog.js", "list/create-dialog.js", "search/go-to-date.js",
		"channels/browse-dialog.js",
		"settings/settings.js", "settings/status-dialog.js", "shell/restored.js", "shell/shortcuts-dialog.js",
	},
	"js/lazy/calls.js":         {"calls/layer.js"},
	"js/lazy/files/index.js":   {"attachments/index.js", "../sdk/media/file-client.js"},
	"js/lazy/files/later.js":   {"attachments/gallery.js", "attachments/picture-editor.js", "attachments/viewer.js", "../sdk/media/draw.js"},
	"js/lazy/install.js":       {"pwa/install-prompt.js", "pwa/keep-page.js"},
	"js/lazy/moderation.js":    {"moderation/dialogs.js"},
	"js/lazy/notifier.js":      {"notifications/notifier.js"},
	"js/lazy/old-cache.js":     {"state/old-cache.js"},
	"js/lazy/person.js":        {"people/group-card.js", "people/profile-card.js"},
	"js/lazy/private/index.js": {"encryption/index.js", "../sdk/sealed/files.js"},
	"js/lazy/signin.js":        {"auth/sign-in.js", "auth/ticket.js", "auth/unused-link-dialog.js", "auth/verify-dialog.js", "invitations/join-dialog.js"},
	"js/lazy/system-text.js":   {"messages/system-text.js"},
}

// unshared lists modules without state of which the main script needs only a part. Each chunk gets a copy of what it uses, which keeps the
// rest out of the first load.
var unshared = []string{
	"sdk/access.js", "sdk/blob.js", "sdk/compose/audience.js", "sdk/content.js", "sdk/files.js", "sdk/media/kinds.js", "sdk/media/paths.js",
	"sdk/messages/actions.js", "sdk/messages/avatars.js", "sdk/notify.js", "sdk/transfer.js", "sdk/user-groups.js",
}

// chunkOf returns the name of the output file that contains a dynamically imported module.
func chunkOf(module string) string {
	for name, modules := range chunks {
		if slices.Contains(modules, strings.TrimPrefix(module, "js/")) || slices.Contains(modules, "../"+module) {
			return name
		}
	}
	return module
}

// chunkSource returns the entry point of a chunk, which exports everything that its modules export. It returns "" if the file is
// a single module. The exports are listed by name, so that a name that two modules export fails the build.
func (p page) chunkSource(name string) (string, error) {
	var source strings.Builder
	for _, module := range chunks[name] {
		out, err := p.compile("js/"+module, "", output{})
		if err != nil {
			return "", err
		}
		fmt.Fprintf(&source, "export { %s } from %q;\n", strings.Join(out.Exports, ", "), "./js/"+module)
	}
	return source.String(), nil
}
