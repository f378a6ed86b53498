package fsm

// WithAccount is the erasure policy of the kinds in [AreaUser] that DeleteUser deletes without further work.
var WithAccount = deleted("rows")

// The reasons why a kind of row has no handler.
var (
	none = Policy{} // only for the subject Nobody

	derived      = exempt("it is derived from other rows, and changes with them")
	bookkeeping  = exempt("it has only positions, counters or request IDs that the server keeps for itself")
	credential   = exempt("it is a credential or identifies one")
	othersText   = exempt("it indexes a message that another user wrote")
	audit        = exempt("it records what an administrator did, and must outlast the accounts that it names")
	signed       = exempt("the members' devices create and sign it, so the server cannot change it")
	onlyID       = exempt("it has no text by or about the user, only numbers, flags and the ID, which the hashed history keeps anyway")
	nameReserved = exempt("deletion reduces it to the ID and the time of creation, so that no one else can take the name")
	transient    = exempt("it is deleted when its job ends")
	reverts      = exempt("it grants no access and sends no data, so it returns to its state at the restore point")
	oldCluster   = exempt("its secret is valid only for the ID of the old cluster")
	notRestored  = exempt("a restored cluster starts without it")
)

// RowKinds is the registry of all kinds of rows. The columns are area, kind, feature level, subject, export, erasure and restore. A test
// fails if the code declares a kind that is missing here. A new area or letter also needs a [slotRule].
var RowKinds = []RowKind{
	// Users; see fsm/user.
	{AreaUser, 0x01, Level2, UserInPlace, exported("account"), nameReserved, repeated("accounts")},  // account
	{AreaUser, 0x02, Level2, UserInPlace, exported("profile"), WithAccount, reverts},                // profile
	{AreaUser, 0x03, Level2, UserInPlace, exported("settings"), WithAccount, reverts},               // setting
	{AreaUser, 0x04, Level2, UserInPlace, exported("account"), WithAccount, repeated("accounts")},   // session or API key
	{AreaUser, 0x05, Level2, UserInPlace, exported("contacts"), WithAccount, reverts},               // contact, which belongs to the user who added it
	{AreaUser, 0x06, Level2, UserInPlace, exported("last seen"), WithAccount, reverts},              // last-seen time
	{AreaUser, 0x07, Level2, UserInPlace, exported("push"), deleted("push"), repeated("accounts")},  // push subscription or bot webhook
	{AreaUser, 0x08, Level2, UserInPlace, credential, WithAccount, oldCluster},                      // sign-in ticket
	{AreaUser, 0x09, Level2, UserInPlace, exported("addresses"), cleaned("addresses"), reverts},     // email address
	{AreaUser, 0x0a, Level2, UserInPlace, bookkeeping, deleted("push"), derived},                    // position of a bot webhook
	{AreaUser, 0x0e, Level3, UserInPlace, exported("drafts"), WithAccount, reverts},                 // draft
	{AreaUser, 0x11, Level3, UserInPlace, exported("profile"), WithAccount, reverts},                // avatar
	{AreaUser, 0x12, Level3, UserInPlace, exported("identity"), WithAccount, reverts},               // attributes from an identity provider
	{AreaUser, 0x13, Level3, UserInPlace, credential, deleted("sso"), repeated("accounts")},         // SSO sign-in of a session
	{AreaUser, 0x16, Level3, UserInPlace, bookkeeping, WithAccount, repeated("accounts")},           // last SCIM update
	{AreaUser, 0x21, Level4, UserInPlace, exported("profile data"), WithAccount, reverts},           // custom data
	{AreaUser, 0x24, Level4, UserInPlace, exported("origin"), deleted("origin"), reverts},           // origin of an imported account
	{AreaUser, 0x27, Level4, UserInPlace, exported("availability"), WithAccount, reverts},           // status and do not disturb
	{AreaUser, 0x30, Level5, UserInPlace, derived, cleaned("imports"), repeated("deleted users")},   // origin hash, kept so that no import revives the user
	{AreaUser, 0x31, Level5, UserInPlace, exported("addresses"), WithAccount, repeated("accounts")}, // verification of an email address
	{AreaHandle, 0, Level2, UserInValue, exported("addresses"), cleaned("addresses"), reverts},      // owner of an email address or another handle
	{AreaDue, 0, Level2, UserInPlace, bookkeeping, deleted("push"), derived},                        // pending push notifications

	// What the last import said about a user.
	{AreaUser, 0x35, Level5, UserInPlace, exported("origin"), WithAccount, reverts},

	// Email notices.
	{AreaUser, 0x34, Level5, UserInPlace, exported("email notices"), WithAccount, repeated("accounts")}, // opt-out
	{AreaEmailDue, 0, Level5, UserInPlace, bookkeeping, deleted("notice"), derived},                     // pending notices
	{AreaGroup, 'Y', Level5, Nobody, none, none, reverts},                                               // log position

	// Outgoing email.
	{AreaOutbox, 0, Level6, UserInPlace, credential, deleted("outbox"), transient}, // pending account emails
	{AreaEmailUsage, 0, Level6, Nobody, none, none, reverts},                       // counts of sent emails

	// The workspace's name and logo.
	{AreaWorkspace, 0, Level6, Nobody, none, none, reverts},

	// Scheduled messages and reminders.
	{AreaUser, 0x44, Level6, UserInPlace, exported("scheduled"), deleted("scheduled"), repeated("scheduled")}, // item
	{AreaUser, 0x45, Level6, UserInPlace, bookkeeping, deleted("scheduled"), reverts},                         // sent or canceled item
	{AreaTimer, 0, Level6, UserInKey, derived, deleted("scheduled"), derived},                                 // due time

	// Custom emoji: their usage, names and images.
	{AreaEmoji, 0, Level6, Nobody, none, none, reverts},

	// The list index; see fsm/listindex.
	{AreaListIndex, 0, Level6, UserInPlace, derived, derived, notRestored},     // a user's index
	{AreaListTracking, 0, Level6, Nobody, none, none, notRestored},             // tracked slot
	{AreaUnindexed, 0, Level6, UserInKey, bookkeeping, transient, notRestored}, // change that an index lacks
	{AreaAwake, 0, Level6, Nobody, none, none, derived},                        // awake conversation

	// SCIM; see fsm/user/roster.go.
	{AreaRoster, 0x01, Level3, Nobody, none, none, derived},                                      // totals
	{AreaRoster, 0x02, Level3, UserInValue, exported("scim"), cleaned("scim"), repeated("scim")}, // provisioned user
	{AreaRoster, 0x03, Level3, UserInValue, derived, cleaned("scim"), derived},                   // search term
	{AreaRoster, 0x04, Level3, Nobody, none, none, derived},                                      // count of users
	{AreaRoster, 0x05, Level3, UserInKey, derived, cleaned("scim"), derived},                     // pending update of an account
	{AreaRoster, 0x06, Level3, UserInValue, derived, cleaned("scim"), derived},                   // unique term
	{AreaRoster, 0x07, Level4, Nobody, none, none, reverts},                                      // SCIM group
	{AreaRoster, 0x08, Level4, Nobody, none, none, derived},                                      // name of a SCIM group
	{AreaRoster, 0x09, Level4, UserInValue, exported("scim"), cleaned("scim"), repeated("scim")}, // member of a SCIM group
	{AreaRoster, 0x0a, Level4, UserInValue, exported("scim"), cleaned("scim"), repeated("scim")}, // SCIM groups of a user
	{AreaRoster, 0x0b, Level4, Nobody, none, none, repeated("scim")},                             // mapping to a conversation

	// Conversations; see fsm/conv/rows. A restore acts as the members before it removes them, and removes them before it bans them.
	{AreaConv, 0x02, Level1, UserInValue, exported("entries"), erased("messages"), repeated("messages")},             // entry
	{AreaConv, 0x01, Level1, Nobody, none, none, repeated("settings")},                                               // settings
	{AreaConv, 0x0b, Level2, UserInValue, credential, onlyID, repeated("invitations")},                               // invitation
	{AreaConv, 0x03, Level1, UserInKey, exported("memberships"), cleaned("memberships"), repeated("members")},        // member
	{AreaConv, 0x27, Level4, UserInKey, exported("restrictions"), cleaned("restrictions"), repeated("restrictions")}, // ban or restriction
	{AreaConv, 0x05, Level1, UserInKey, bookkeeping, onlyID, derived},                                                // client ID
	{AreaConv, 0x06, Level1, UserInKey, bookkeeping, onlyID, reverts},                                                // rejected requests
	{AreaConv, 0x07, Level1, Nobody, none, none, derived},                                                            // block of client IDs
	{AreaConv, 0x08, Level2, UserInValue, derived, erased("messages"), derived},                                      // notes of a message
	{AreaConv, 0x09, Level2, UserInKey, exported("entries"), erased("messages"), reverts},                            // reaction
	{AreaConv, 0x0a, Level2, Nobody, none, none, derived},                                                            // reply
	{AreaConv, 0x0c, Level3, Nobody, none, none, derived},                                                            // message with attachments
	{AreaConv, 0x0e, Level3, UserInKey, credential, signed, signed},                                                  // wrapped key
	{AreaConv, 0x0f, Level3, Nobody, none, none, signed},                                                             // change of keys or devices
	{AreaConv, 0x10, Level3, Nobody, none, none, derived},                                                            // deleted messages
	{AreaConv, 0x11, Level3, Nobody, none, none, derived},                                                            // entries outside the timeline
	{AreaConv, 0x12, Level3, UserInKey, bookkeeping, onlyID, reverts},                                                // read position in a thread
	{AreaConv, 0x13, Level3, Nobody, none, none, derived},                                                            // mention of everyone
	{AreaConv, 0x14, Level3, UserInKey, bookkeeping, onlyID, reverts},                                                // rate limit of key changes
	{AreaConv, 0x1a, Level3, Nobody, none, none, reverts},                                                            // avatar
	{AreaConv, 0x1c, Level3, Nobody, none, none, derived},                                                            // deleted attachment
	{AreaConv, 0x20, Level4, UserInKey, bookkeeping, onlyID, repeated("messages")},                                   // job that deletes a user's messages
	{AreaConv, 0x24, Level4, UserInKey, derived, onlyID, repeated("members")},                                        // former reader
	{AreaConv, 0x28, Level4, UserInKey, credential, onlyID, reverts},                                                 // invitation with which a user joined
	{AreaConv, 0x29, Level4, UserInValue, exported("entries"), erased("reports"), reverts},                           // report case, with its entries
	{AreaConv, 0x2a, Level4, Nobody, none, none, derived},                                                            // open report case
	{AreaConv, 0x2b, Level4, UserInValue, credential, onlyID, oldCluster},                                            // incoming webhook
	{AreaConv, 0x2e, Level4, Nobody, none, none, reverts},                                                            // import progress and references
	{AreaConv, 0x30, Level4, UserInKey, derived, cleaned("memberships"), repeated("scim")},                           // member whom a SCIM group added
	{AreaConv, 0x31, Level4, Nobody, none, none, reverts},                                                            // version of a SCIM synchronization
	{AreaConv, 0x32, Level5, Nobody, none, none, derived},                                                            // time of an entry from the future
	{AreaConv, 0x33, Level5, UserInKey, derived, cleaned("memberships"), derived},                                    // member index of a large channel
	{AreaConv, 0x34, Level5, UserInKey, derived, onlyID, derived},                                                    // follower of a thread in a large channel
	{AreaConv, 0x39, Level5, UserInKey, derived, onlyID, derived},                                                    // threads by follower
	{AreaConv, 0x3c, Level5, UserInKey, derived, onlyID, derived},                                                    // author who needs no membership
	{AreaConv, 0x3d, Level5, Nobody, none, none, derived},                                                            // sender index
	{AreaAuthor, 0, Level5, UserInKey, derived, onlyID, derived},                                                     // conversations by author
	{AreaFeed, 0x01, Level2, Nobody, none, none, derived},                                                            // head row
	{AreaMark, 0, Level2, UserInPlace, exported("memberships"), onlyID, repeated("members")},                         // read state, with the block of a user
	{AreaMention, 0, Level2, UserInPlace, othersText, othersText, derived},                                           // mention
	{AreaFile, 0, Level3, UserInValue, exported("entries"), erased("messages"), repeated("messages")},                // attachment
	{AreaSummary, 0, Level3, Nobody, none, none, derived},                                                            // summary row
	{AreaListing, 0, Level4, Nobody, none, none, repeated("settings")},                                               // listing in the channel directory

	// The change stream, retries and slot moves.
	{AreaChange, 0, Level4, Nobody, none, none, derived},               // change index
	{AreaWebhook, 0, Level4, Nobody, none, none, repeated("webhooks")}, // cluster webhook
	{AreaRequest, 0, Level5, Nobody, none, none, reverts},              // hashes of applied requests
	{AreaMove, 0, Level3, Nobody, none, none, notRestored},             // temporary rows of a slot move

	// Rows of a whole Raft group.
	{AreaGroup, 'A', Level4, UserInKey, bookkeeping, transient, derived},                   // running job that deletes a user's messages
	{AreaGroup, 'B', Level2, Nobody, none, none, derived},                                  // progress of the backfill job
	{AreaGroup, 'C', Level4, Nobody, none, none, derived},                                  // version of the channel directory
	{AreaGroup, 'D', Level2, UserInKey, bookkeeping, transient, repeated("deleted users")}, // deleted user
	{AreaGroup, 'E', Level2, Nobody, none, none, repeated("messages")},                     // deleted conversation
	{AreaGroup, 'F', Level3, Nobody, none, none, derived},                                  // file to delete from the bucket
	{AreaGroup, 'G', Level5, Nobody, none, none, derived},                                  // deleted conversation whose entries are to be removed
	{AreaGroup, 'H', Level6, UserInKey, derived, derived, derived},                         // enabled administrator
	{AreaGroup, 'I', Level3, UserInKey, derived, deleted("sso"), derived},                  // index of SSO sign-ins
	{AreaGroup, 'J', Level4, UserInKey, bookkeeping, transient, reverts},                   // account that awaits the default channels
	{AreaGroup, 'K', Level4, Nobody, none, none, reverts},                                  // state of a slot's change index
	{AreaGroup, 'L', Level1, Nobody, none, none, reverts},                                  // feature level
	{AreaGroup, 'M', Level3, Nobody, none, none, notRestored},                              // slot ownership
	{AreaGroup, 'N', Level4, UserInKey, derived, cleaned("restrictions"), derived},         // index of restrictions
	{AreaGroup, 'O', Level4, UserInKey, derived, derived, derived},                         // disabled user
	{AreaGroup, 'P', Level2, Nobody, none, none, reverts},                                  // log position of push notifications
	{AreaGroup, 'Q', Level5, Nobody, none, none, reverts},                                  // hashes of applied requests
	{AreaGroup, 'R', Level2, Nobody, none, none, derived},                                  // conversation with limited retention
	{AreaGroup, 'T', Level2, Nobody, none, none, derived},                                  // number of push subscriptions
	{AreaGroup, 'U', Level3, UserInKey, derived, derived, derived},                         // storage usage of a user
	{AreaGroup, 'V', Level3, Nobody, none, none, derived},                                  // storage usage of a conversation
	{AreaGroup, 'W', Level5, Nobody, none, none, derived},                                  // progress of the author backfill
	{AreaGroup, 'X', Level4, UserInKey, bookkeeping, transient, repeated("deleted users")}, // user who is being erased
	{AreaGroup, 'Z', Level6, UserInKey, bookkeeping, transient, reverts},                   // user whose links are being revoked

	// The meta group; see fsm/meta.
	{AreaMeta, 'a', Level2, UserInValue, bookkeeping, onlyID, notRestored}, // first administrator
	{AreaMeta, 'b', Level3, Nobody, none, none, notRestored},               // rebalancing requests
	{AreaMeta, 'c', Level1, Nobody, none, none, notRestored},               // cluster
	{AreaMeta, 'g', Level1, Nobody, none, none, notRestored},               // Raft group
	{AreaMeta, 'k', Level3, Nobody, none, none, notRestored},               // certificate authorities
	{AreaMeta, 'l', Level3, UserInValue, audit, audit, notRestored},        // audit log
	{AreaMeta, 'm', Level3, Nobody, none, none, notRestored},               // slot moves
	{AreaMeta, 'n', Level1, Nobody, none, none, notRestored},               // node
	{AreaMeta, 's', Level1, Nobody, none, none, notRestored},               // slots
	{AreaMeta, 't', Level3, Nobody, none, none, notRestored},               // join token
	{AreaMeta, 'x', Level1, Nobody, none, none, notRestored},               // removed node
}
