package fsm

import "strings"

// FeatureArea lists the features that one feature level adds to one area of the product.
type FeatureArea struct {
	Name string

	// Features are noun phrases in Markdown. They contain no semicolon, because that separates them in
	// a summary. Links are relative to the upgrade guide.
	Features []string
}

// levelFeatures is the only list of what each feature level adds. `chatnode upgrade` and the console show it to operators
// who are deciding whether to finalize an upgrade, and `make generate` copies it to docs/operations/upgrade.md.
var levelFeatures = map[Level][]FeatureArea{
	Level1: {
		{"Messaging", []string{
			"conversations, members and messages",
			"user IDs of up to 30 characters from `A-Z a-z 0-9 - _ . : @ +`",
		}},
	},
	Level2: {
		{"Accounts", []string{
			"accounts, sessions, profiles, contacts and blocking",
			"bots with API keys",
			"user IDs of up to 120 characters, as identity providers issue them",
		}},
		{"Messaging", []string{
			"conversation lists with unread counts",
			"read receipts",
			"replies, threads, edits, deletion, reactions, pins and mentions",
			"search",
		}},
		{"Conversations", []string{"titles, topics, invitations and public channels", "message retention and slow mode"}},
		{"Notifications", []string{"push notifications and webhooks"}},
	},
	Level3: {
		{"Accounts", []string{
			"single sign-on (SSO) and SCIM",
			"user search, user cards and member search",
			"registration through invite links",
			"invitations that end when their creator loses the right to invite",
			"registered names that inherit no memberships or messages",
			"operator roles for accounts",
		}},
		{"Messaging", []string{
			"attachments and uploaded avatars",
			"end-to-end encrypted conversations",
			"synchronized drafts",
			"forwarding and saved messages",
			"link previews",
			"prefix search",
			"thread-only replies and following threads",
			"edits that change mentions",
			"unread counts that exclude deleted messages",
		}},
		{"Notifications", []string{"notification preferences per conversation", "`@all` and `@here`"}},
		{"Operations", []string{
			"automatic mutual TLS between nodes",
			"single-use join tokens",
			"the audit log",
			"adding Raft groups, moving slots and isolating conversations",
			"compressed message storage",
		}},
		{"Limits", []string{
			"any emoji as a reaction",
			"no lifetime limit on edits or on rejoining a conversation",
			"conversation titles of up to 256 characters instead of 256 bytes",
		}},
	},
	Level4: {
		{"Accounts", []string{
			"[SCIM groups](scim.md#map-groups-to-channels)",
			"[searching all accounts](users-and-moderation.md#search-users) in pages",
			"SSO sessions on several devices with Dex",
			"revoked invite links and [successors](users-and-moderation.md#disabled-and-deleted-users) for disabled users, including those already disabled",
		}},
		{"Messaging", []string{
			"custom data on messages and profiles",
			"streamed messages",
			"edits that change the content type or replace the link preview",
			"image dimensions from the server, and tus upload metadata",
			"custom statuses and do not disturb",
		}},
		{"Conversations", []string{
			"the [channel directory and default channels](../guides/channels.md)",
			"changing the history visibility",
			"permissions to post, invite and mention everyone",
			"custom data on conversations",
			"[bans, timed restrictions, the list of invite links and the report queue](../guides/moderation.md)",
			"hidden mentions of blocked users",
		}},
		{"Notifications", []string{"push notifications in [each device's language](../guides/push-notifications.md#language)"}},
		{"Integrations", []string{"the before-send webhook", "Slack-compatible incoming webhooks"}},
		{"Applications", []string{
			"the change stream and cluster webhooks",
			"the [application role, restricted tokens, reports, and erasing a user's messages](../guides/server-side-control.md)",
		}},
		{"Migration", []string{"importing history from Slack, Mattermost and other systems"}},
	},
	Level5: {
		{"Accounts", []string{
			"verified addresses, password resets, invitations and notices by [email](email.md)",
			"[stricter access rules](older-releases.md#requests-that-are-now-rejected) for former readers, last owners, " +
				"invite links, password links and disabled accounts",
		}},
		{"Messaging", []string{
			"[several reactions](../guides/messages.md#reactions) per user and message " +
				"(older clients count them all, but highlight and replace only the user's latest one)",
			"the [list of followed threads](../guides/messages.md#list-followed-threads)",
			"[search operators](../guides/search-and-drafts.md#search-operators) and word forms",
		}},
		{"Conversations", []string{
			"[archived channels](../guides/channels.md#archived-channels)",
			"[channels of 100,000 members](../guides/channels.md#large-channels)",
		}},
		{"Notifications", []string{"push notifications for direct messages and mentions that go before those for `@all`"}},
		{"Applications", []string{"complete copies of messages in reports", "erasures that skip unrelated history, and that can be repeated"}},
		{"Migration", []string{
			"[extending an import](../reference/import-api.md#extend-an-import) with a later export",
			"sign-in with imported email addresses",
			"Slack IDs as mentions in incoming webhooks",
		}},
		{"Operations", []string{
			"protection against [late requests](../reference/guarantees.md#late-requests)",
			"recovery from [timestamps in the future](cluster.md#clock-synchronization)",
			"freeing the disk space of deleted conversations",
		}},
	},
	Level6: {
		{"Accounts", []string{
			"[guests](../guides/guests.md) (a SCIM user whose `userType` is `Guest` becomes one with their next update)",
			"[revoking](../guides/authentication.md#revocation) email addresses, invitations and incoming webhooks " +
				"after a password change, a revoked session or a rejection by the identity provider",
			"password reset emails and email quotas that survive restarts",
		}},
		{"Messaging", []string{
			"[scheduled messages and reminders](../guides/scheduled-messages.md)",
			"the [workspace's name, logo and custom emoji](../guides/workspace.md)",
		}},
		{"Conversations", []string{
			"last messages and custom data in the [conversation list](../guides/conversations.md#conversation-list)",
			"the permissions `pin_messages` and `set_topic`",
			"new direct conversations whose deleted first message cannot be guessed from its hash",
		}},
		{"Operations", []string{
			"2,048 nodes, 1,024 Raft groups and more than four concurrent slot moves",
			"the [list index](scaling.md#the-list-index)",
		}},
	},
	Level7: {
		{"Accounts", []string{
			"[two-factor sign-in](../guides/two-factor.md)",
			"[user groups](../guides/user-groups.md)",
			"no guests as successors of owners",
			"continued SSO checks of demoted administrators",
		}},
		{"Messaging", []string{
			"searching public channels that the user has not joined",
			"read receipts only from members who have read",
			"scheduled messages that keep their order during retries",
		}},
		{"Notifications", []string{
			"reminders by email",
			"[push options for mobile apps](../guides/push-notifications.md#mobile-apps-fcm-and-apns)",
			"one user per push endpoint",
		}},
		{"Integrations", []string{
			"incoming webhooks that outlast password changes and expired sessions, " +
				"and that admins can [take over](../guides/incoming-webhooks.md#when-a-webhook-stops-working)",
		}},
		{"Applications", []string{
			"[confined tokens](../guides/server-side-control.md#confined-tokens)",
			"filters for the [conversation list](../guides/conversations.md#conversation-list)",
		}},
		{"Migration", []string{"imports that keep the permissions of a channel's members"}},
	},
	Level8: {
		{"Accounts", []string{
			"[linking accounts to SSO](sso-linking.md)",
			"the stored [sign-in history](sign-in-history.md), and the IP addresses of sessions",
			"a preview of the two-factor policy",
			"a [recent sign-in](security.md#recent-sign-in-for-sensitive-changes) even if a browser's token is used elsewhere",
		}},
		{"Messaging", []string{
			"[buttons, bot commands and polls](../guides/buttons-and-polls.md)",
			"messages that keep their order if they are scheduled for the same time",
			"subscriptions with read receipts in one quorum round",
		}},
		{"Notifications", []string{"push subscriptions that share a device (`shared`)"}},
		{"Integrations", []string{
			"notifications about [stopped incoming webhooks](../guides/incoming-webhooks.md#when-a-webhook-stops-working), " +
				"and resuming those webhooks after a restore",
		}},
		{"Applications", []string{
			"filters by nested custom data",
			"custom data in the list of all conversations",
			"the field `bot` of profiles and members",
		}},
		{"Operations", []string{
			"full backups that [share table files](backup-and-restore.md#layouts)",
			"new replicas that receive [table files](../internals/storage.md#snapshots) instead of rows",
		}},
	},
	Level9: {
		{"Accounts", []string{
			"a password stays valid until its [linked identity](sso-linking.md) has signed in",
			"the reason why an approved account has not been linked",
			"moving accounts to another identity provider",
			"a password from `chatnode user reset` ends when the identity provider rejects its user",
		}},
		{"Conversations", []string{
			"[list rows](../guides/conversations.md#conversation-list) that contain a short message completely",
			"sending a message or adding a member [without marking anything as read](../reference/attention.md#writing-is-not-reading)",
			"[unread reactions](../guides/messages.md#unread-reactions) to a user's own messages",
			"[seeing a mention](../reference/attention.md#seen-messages) without reading the messages before it",
			"counting unread replies that also appear in the main timeline",
			"pressing a button without following its thread",
			"[answers by email](../guides/support-desk.md#answers-by-email) for visitors",
			"button presses that appear as a [visitor's answer](../guides/script-tag.md#tickets-and-group-chats)",
			"admins can close other users' [polls](../guides/buttons-and-polls.md#polls)",
			"voice and video calls",
		}},
		{"Integrations", []string{"retries of messages whose [labels](../guides/before-send-webhook.md#buttons-and-polls) a webhook rewrites differently each time"}},
		{"Migration", []string{"importing [profile pictures](migrate-from-slack.md#profile-pictures)"}},
		{"Operations", []string{"a [preferred zone](three-regions.md#choose-the-preferred-zone) for leaders"}},
	},
	Level10: {
		{"Threads", []string{
			"replies that are [unread for everyone](../guides/messages.md#follow-a-thread) in a ticket or a small group conversation without a title",
		}},
		{"Security", []string{
			"[sealed secrets](security.md#stored-secrets) of authenticator apps and webhooks",
			"pausing the webhooks and push subscriptions of a [leaked auth secret](security.md#revoke-all-tokens-after-a-leak)",
			"[expiry](../guides/push-notifications.md#register-a-device) of push subscriptions without a session",
		}},
	},
}

// Features returns what l adds to the level before it.
func (l Level) Features() []FeatureArea { return levelFeatures[l] }

// Brings returns [Level.Features] as one line of plain text. It returns "" if this binary does not support l.
func (l Level) Brings() string {
	if l > levelNewest && l <= LevelMax {
		return "a probe for tests of upgrades"
	}
	var features []string
	for _, area := range l.Features() {
		features = append(features, area.Features...)
	}
	return plainText(strings.Join(features, "; "))
}

// plainText removes the backticks from Markdown, and replaces each link with its text.
func plainText(markdown string) string {
	var text strings.Builder
	for {
		before, target, isLink := strings.Cut(markdown, "](")
		text.WriteString(before)
		if !isLink {
			return strings.NewReplacer("[", "", "`", "").Replace(text.String())
		}
		_, markdown, _ = strings.Cut(target, ")")
	}
}
