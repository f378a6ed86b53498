package chat

import "errors"

// Reason identifies the cause of an error more precisely than its [Code], so that a client can explain the error in the user's language.
// An error has no reason if its code is explanation enough. Later releases may add reasons, so fall
// back to the code for an unknown reason.
type Reason string

// Args holds the values that the explanation of a [Reason] refers to. Fields that do not apply to the reason are zero.
type Args struct {
	Limit   int64  `json:"limit,omitempty"` // the limit that was exceeded
	UntilMS int64  `json:"until,omitempty"` // when the cause ends, as a Unix time in milliseconds
	User    UserID `json:"user,omitempty"`  // the user that the error is about
	Text    string `json:"text,omitempty"`  // text from the request or from the application, which must not be translated
}

// Reasons that concern sign-in.
const (
	ReasonWrongCredentials       Reason = "wrong_credentials"         // the user name or password is wrong
	ReasonWrongPassword          Reason = "wrong_password"            // the current password of a signed-in user is wrong
	ReasonPasswordTooShort       Reason = "password_too_short"        // a new password has fewer than Args.Limit characters
	ReasonPasswordTooLong        Reason = "password_too_long"         // a new password is too long
	ReasonPasswordSignInDisabled Reason = "password_sign_in_disabled" // the server or the account accepts only single sign-on
	ReasonAccountDisabled        Reason = "account_disabled"          // the account has been disabled or deleted
	ReasonLinkExpired            Reason = "link_expired"              // a sign-in link is invalid, has expired or has been used
	ReasonNotServerAdmin         Reason = "not_server_admin"          // the user is not a server administrator
)

// Reasons that concern two-factor sign-in.
const (
	ReasonSecondFactorRequired      Reason = "second_factor_required"       // the request must be repeated with a code or a passkey
	ReasonSecondFactorSetupRequired Reason = "second_factor_setup_required" // the user must set up a second factor first
	ReasonSecondFactorNoQuorum      Reason = "second_factor_no_quorum"      // a second factor cannot be checked without a quorum
	ReasonWrongCode                 Reason = "wrong_code"                   // the authenticator code or recovery code is wrong
	ReasonCodeUsed                  Reason = "code_used"                    // the authenticator code has already been used
	ReasonAuthenticatorUnreadable   Reason = "authenticator_unreadable"     // the authenticator app was set up under an auth secret that the cluster does not know
	ReasonTooManyCodes              Reason = "too_many_codes"               // no code of this kind is accepted before the time Args.UntilMS
	ReasonPasskeyRejected           Reason = "passkey_rejected"             // the passkey is unknown, or its response is not valid
	ReasonPasskeyNeedsHost          Reason = "passkey_needs_host"           // passkeys require a host name and HTTPS
	ReasonChallengeExpired          Reason = "challenge_expired"            // the challenge has expired or has been used
	ReasonRecentSignInRequired      Reason = "recent_sign_in_required"      // the user must confirm their identity first
	ReasonLastFactor                Reason = "last_factor"                  // the user is required to keep a second factor
)

// Reasons that concern registration and profiles.
const (
	ReasonUsernameInvalid            Reason = "username_invalid"              // the user name has the wrong length or invalid characters
	ReasonUsernameTaken              Reason = "username_taken"                // the user name is not available
	ReasonNameBlank                  Reason = "name_blank"                    // the name has no visible characters
	ReasonNameTooLong                Reason = "name_too_long"                 // the name has more than Args.Limit characters
	ReasonNameMixedScripts           Reason = "name_mixed_scripts"            // the word in Args.Text mixes look-alike letters of two alphabets
	ReasonEmailInvalid               Reason = "email_invalid"                 // the email address is malformed
	ReasonEmailTaken                 Reason = "email_taken"                   // the email address belongs to another user
	ReasonEmailFailed                Reason = "email_failed"                  // the mail server did not accept the email
	ReasonRegistrationClosed         Reason = "registration_closed"           // only administrators can create accounts
	ReasonInvitationRequired         Reason = "invitation_required"           // registration requires an invitation
	ReasonInvitationInvalid          Reason = "invitation_invalid"            // the invitation is malformed or no longer valid
	ReasonInvitationExpired          Reason = "invitation_expired"            // the invitation has expired
	ReasonInvitationUsed             Reason = "invitation_used"               // the invitation has already been used
	ReasonInvitationForExistingUsers Reason = "invitation_for_existing_users" // the invitation does not allow registration
)

// Reasons that concern members and permissions.
const (
	ReasonReadOnly             Reason = "read_only"               // the caller has the reader role
	ReasonOnlyAdminsPost       Reason = "only_admins_post"        // only admins can post in the conversation
	ReasonOnlyAdminsMentionAll Reason = "only_admins_mention_all" // only admins can use @all and @here in the conversation
	ReasonAdminRequired        Reason = "admin_required"          // only an admin or owner of the conversation can do this
	ReasonOwnerRequired        Reason = "owner_required"          // only an owner of the conversation can do this
	ReasonNotJoined            Reason = "not_joined"              // the caller must join the public channel first
	ReasonBanned               Reason = "banned"                  // the caller is banned from the conversation
	ReasonRestricted           Reason = "restricted"              // the caller cannot post before the time Args.UntilMS
	ReasonRemoved              Reason = "removed"                 // the caller was removed after the invitation was created
	ReasonBlocked              Reason = "blocked"                 // the recipient does not accept messages from the caller
	ReasonUserBanned           Reason = "user_banned"             // Args.User is banned from the conversation
	ReasonUserNotAddable       Reason = "user_not_addable"        // the caller cannot add Args.User
	ReasonGuest                Reason = "guest"                   // the caller is a guest, and guests cannot do this
	ReasonGuestAdmin           Reason = "guest_admin"             // a guest cannot have an administrative role
	ReasonUserDeleted          Reason = "user_deleted"            // the account of Args.User has been deleted
	ReasonManagedByProvider    Reason = "managed_by_provider"     // an identity provider manages the membership
	ReasonAbandoned            Reason = "abandoned"               // all members have left, so the next one must be an owner
	ReasonChannelArchived      Reason = "channel_archived"        // the channel is read-only until an admin restores it
	ReasonThreadFull           Reason = "thread_full"             // the thread has reached its limit of Args.Limit followers
	ReasonConversationFull     Reason = "conversation_full"       // the conversation has reached its limit of Args.Limit members
)

// Reasons that concern messages.
const (
	ReasonRejectedByApp      Reason = "rejected_by_app"      // the before-send webhook rejected the message; Args.Text is its explanation, if any
	ReasonMessageTooLong     Reason = "message_too_long"     // the message is too long
	ReasonMessageDeleted     Reason = "message_deleted"      // the message that the request refers to has been deleted
	ReasonButtonGone         Reason = "button_gone"          // the clicked button was removed, or the message never had it
	ReasonPollClosed         Reason = "poll_closed"          // the poll is closed, so its votes cannot change
	ReasonForwardSourceGone  Reason = "forward_source_gone"  // the message to forward has been deleted or is not accessible
	ReasonSlowMode           Reason = "slow_mode"            // slow mode does not allow another message yet
	ReasonClockAhead         Reason = "clock_ahead"          // the timestamp in the message ID is in the future
	ReasonTooManyMentions    Reason = "too_many_mentions"    // the message mentions more than Args.Limit users
	ReasonTooManyAttachments Reason = "too_many_attachments" // the message has more than Args.Limit attachments
	ReasonTooManyReactions   Reason = "too_many_reactions"   // the message already has Args.Limit different reactions
	ReasonOwnReactionLimit   Reason = "own_reaction_limit"   // the user already has Args.Limit reactions to the message
	ReasonTooManyPins        Reason = "too_many_pins"        // the conversation already has Args.Limit pinned messages
)

// Reasons that concern user groups.
const (
	ReasonUserGroupRestricted Reason = "user_group_restricted" // the caller cannot notify more than Args.Limit members through user groups
	ReasonUserGroupTooLarge   Reason = "user_group_too_large"  // the mentioned user groups have more than Args.Limit members
	ReasonUserGroupLimit      Reason = "user_group_limit"      // there would be more than Args.Limit user groups, or members in one
	ReasonHandleInvalid       Reason = "handle_invalid"        // the handle of a user group is malformed or reserved
	ReasonIsUserGroup         Reason = "is_user_group"         // Args.User is the handle of a user group, not a user
	ReasonHandleTaken         Reason = "handle_taken"          // a user or another user group has that name
)

// Reasons that concern scheduled messages and reminders.
const (
	ReasonTimeOutOfRange  Reason = "time_out_of_range" // the time is in the past, or more than 366 days ahead
	ReasonAlreadySent     Reason = "already_sent"      // the message can no longer be changed or canceled
	ReasonScheduleRevoked Reason = "schedule_revoked"  // the credential or account that scheduled the message lost its access
	ReasonScheduleMissed  Reason = "schedule_missed"   // an outage or a restore kept the message from being sent
)

// Reasons that concern calls.
const (
	ReasonCallFull              Reason = "call_full"               // the call has reached its limit of Args.Limit participants
	ReasonCallEnded             Reason = "call_ended"              // the call has ended
	ReasonCallAnsweredElsewhere Reason = "call_answered_elsewhere" // the user is in the call on another device
	ReasonCallSeatLost          Reason = "call_seat_lost"          // the call continues, but the device no longer has its seat
	ReasonCallsDisabled         Reason = "calls_disabled"          // the operator has not enabled calls
	ReasonCallServerFull        Reason = "call_server_full"        // the call's host has reached its limit of Args.Limit participants
	ReasonCallMediaFailed       Reason = "call_media_failed"       // the server cannot forward media
	ReasonTooManyCalls          Reason = "too_many_calls"          // the user is already in Args.Limit calls on the call's host
)

// Reasons that concern files and search.
const (
	ReasonFileTooLarge         Reason = "file_too_large"         // the file is larger than Args.Limit bytes
	ReasonStorageQuotaExceeded Reason = "storage_quota_exceeded" // the file would exceed the caller's quota of Args.Limit bytes
	ReasonTooManyUploads       Reason = "too_many_uploads"       // the caller's unsent uploads are too many or too large
	ReasonSearchEmpty          Reason = "search_empty"           // the query has neither a word nor a sender
	ReasonSearchTooLong        Reason = "search_too_long"        // the query is too long or has too many terms
	ReasonSearchInvalidDate    Reason = "search_invalid_date"    // a date in the query is malformed
	ReasonSearchInvalidFilter  Reason = "search_invalid_filter"  // an operator in the query is malformed; Args.Text shows the right form
)

// Reasons that concern limits and administration.
const (
	ReasonLimitReached     Reason = "limit_reached"      // there are already Args.Limit items of this kind, such as invitations or webhooks
	ReasonFeatureDisabled  Reason = "feature_disabled"   // the operator has disabled the feature
	ReasonUpgradeRequired  Reason = "upgrade_required"   // the request requires a higher feature level
	ReasonUpgradeBlocked   Reason = "upgrade_blocked"    // some nodes are not ready for the new feature level
	ReasonNotEnoughNodes   Reason = "not_enough_nodes"   // a new Raft group needs Args.Limit reachable nodes with free disk space
	ReasonLastAdmin        Reason = "last_admin"         // Args.User is the last server administrator
	ReasonReportResolved   Reason = "report_resolved"    // Args.User has already resolved the report
	ReasonChannelNotPublic Reason = "channel_not_public" // the request requires a public channel, which may also have to be listed
	ReasonUnknownRoute     Reason = "unknown_route"      // the server has no such URL path, for example because a client's base URL is wrong
	ReasonNotMappable      Reason = "not_mappable"       // a SCIM group cannot be mapped to a direct or end-to-end encrypted conversation
)

// WithReason returns a copy of e that has the given reason.
func (e *Error) WithReason(reason Reason) *Error {
	c := *e
	c.Reason = reason
	return &c
}

// WithArgs returns a copy of e whose reason has the given arguments.
func (e *Error) WithArgs(args Args) *Error {
	c := *e
	c.Args = args
	return &c
}

// ReasonOf returns the reason of the outermost [Error] in err's chain, and the reason's arguments. Both are zero if there is none.
func ReasonOf(err error) (Reason, Args) {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Reason, e.Args
	}
	return "", Args{}
}
