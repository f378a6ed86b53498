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
	inCall       = exempt("it has only IDs and times, and is deleted when its call ends, which is within a day")
	callEnds     = exempt("a restore frees all of its seats, which ends the call")
)

// The usual ways to find the slot of a row; see also [spread].
var (
	placed  = slotRule{slot: byPlace, placed: true} // the key begins with the [PlaceKey] of an ID
	slotted = slotRule{slot: bySlot, placed: true}  // the key begins with the slot
	stays   = slotRule{stays: true}
)

// The key areas, each with its slot rule and its kinds of rows. The columns of a kind are its byte, feature level and subject, and its
// policies for export, erasure and restore. A test fails if the code uses a kind that is missing here. The order determines that of [RowKinds].
var (
	// Users: place ‖ kind ‖ …
	AreaUser = area(0x06, placed, kinds{
		{0x01, Level2, UserInPlace, exported("account"), nameReserved, repeated("accounts")},            // account
		{0x02, Level2, UserInPlace, exported("profile"), WithAccount, reverts},                          // profile
		{0x03, Level2, UserInPlace, exported("settings"), WithAccount, reverts},                         // setting
		{0x04, Level2, UserInPlace, exported("account"), WithAccount, repeated("accounts")},             // session or API key
		{0x05, Level2, UserInPlace, exported("contacts"), WithAccount, reverts},                         // contact that the user added
		{0x06, Level2, UserInPlace, exported("last seen"), WithAccount, reverts},                        // last-seen time
		{0x07, Level2, UserInPlace, exported("push"), deleted("push"), repeated("accounts")},            // push subscription or bot webhook
		{0x08, Level2, UserInPlace, credential, WithAccount, oldCluster},                                // sign-in ticket
		{0x09, Level2, UserInPlace, exported("addresses"), cleaned("addresses"), reverts},               // email address
		{0x0a, Level2, UserInPlace, bookkeeping, deleted("push"), derived},                              // position of a bot webhook
		{0x0e, Level3, UserInPlace, exported("drafts"), WithAccount, reverts},                           // draft
		{0x11, Level3, UserInPlace, exported("profile"), WithAccount, reverts},                          // avatar
		{0x12, Level3, UserInPlace, exported("identity"), WithAccount, reverts},                         // attributes from an identity provider
		{0x13, Level3, UserInPlace, credential, deleted("sso"), repeated("accounts")},                   // SSO sign-in of a session
		{0x16, Level3, UserInPlace, bookkeeping, WithAccount, repeated("accounts")},                     // last SCIM update
		{0x21, Level4, UserInPlace, exported("profile data"), WithAccount, reverts},                     // custom data
		{0x24, Level4, UserInPlace, exported("origin"), deleted("origin"), reverts},                     // origin of an imported account
		{0x27, Level4, UserInPlace, exported("availability"), WithAccount, reverts},                     // status and do not disturb
		{0x30, Level5, UserInPlace, derived, cleaned("imports"), repeated("deleted users")},             // origin hash, kept so that no import revives the user
		{0x31, Level5, UserInPlace, exported("addresses"), WithAccount, repeated("accounts")},           // verification of an email address
		{0x35, Level5, UserInPlace, exported("origin"), WithAccount, reverts},                           // what the last import said about the user
		{0x34, Level5, UserInPlace, exported("email notices"), WithAccount, repeated("accounts")},       // opt-out of email notices
		{0x44, Level6, UserInPlace, exported("scheduled"), deleted("scheduled"), repeated("scheduled")}, // scheduled message or reminder
		{0x45, Level6, UserInPlace, bookkeeping, deleted("scheduled"), reverts},                         // the same, once sent or canceled
		{0x46, Level7, UserInPlace, exported("account"), WithAccount, repeated("accounts")},             // second factors
		{0x52, Level8, UserInPlace, exported("sign-ins"), deleted("sign-ins"), reverts},                 // sign-in history
		{0x58, Level9, UserInPlace, exported("email notices"), WithAccount, reverts},                    // a visitor's address for email notices
	})

	// The owners of email addresses and other handles: place
	AreaHandle = area(0x07, placed, kinds{{0, Level2, UserInValue, exported("addresses"), cleaned("addresses"), reverts}})
	// Pending push notifications: place
	AreaDue = area(0x08, placed, kinds{{0, Level2, UserInPlace, bookkeeping, deleted("push"), derived}})
	// Pending email notices: place
	AreaEmailDue = area(0x1b, placed, kinds{{0, Level5, UserInPlace, bookkeeping, deleted("notice"), derived}})
	// Pending account emails: place
	AreaOutbox = area(0x2b, placed, kinds{{0, Level6, UserInPlace, credential, deleted("outbox"), transient}})
	// The cluster's counts of sent emails: place
	AreaEmailUsage = area(0x2c, placed, kinds{{0, Level6, Nobody, none, none, reverts}})
	// The workspace's name and logo: place
	AreaWorkspace = area(0x3c, placed, kinds{{0, Level6, Nobody, none, none, reverts}})
	// Who must have a second factor: place
	AreaFactorPolicy = area(0x3e, placed, kinds{{0, Level7, Nobody, none, none, repeated("accounts")}})
	// Sign-in histories by their oldest event: time ‖ user
	AreaOldestSignIn = area(0x52, spread(byIDAfterTime), kinds{{0, Level8, UserInKey, derived, deleted("sign-ins"), derived}})
	// Scheduled messages and reminders by due time: time ‖ user ‖ 0 ‖ ID
	AreaTimer = area(0x36, spread(byFirstIDAfterTime), kinds{{0, Level6, UserInKey, derived, deleted("scheduled"), derived}})
	// Custom emoji: place ‖ kind ‖ name
	AreaEmoji = area(0x3d, placed, kinds{{0, Level6, Nobody, none, none, reverts}})
	// List indexes: place
	AreaListIndex = area(0x2d, placed, kinds{{0, Level6, UserInPlace, derived, derived, notRestored}})
	// The slots whose changes are recorded for list indexes: slot
	AreaListTracking = area(0x2e, slotted, kinds{{0, Level6, Nobody, none, none, notRestored}})
	// Changes that a list index lacks: conversation ‖ 0 ‖ user
	AreaUnindexed = area(0x2f, spread(byFirstID), kinds{{0, Level6, UserInKey, bookkeeping, transient, notRestored}})
	// Conversations that may become dormant: time ‖ conversation
	AreaAwake = area(0x30, spread(byIDAfterTime), kinds{{0, Level6, Nobody, none, none, derived}})
	// User groups: place ‖ kind ‖ …
	AreaUserGroup = area(0x48, placed, kinds{
		{0x01, Level7, Nobody, none, none, reverts},                                         // user group
		{0x02, Level7, UserInKey, exported("user groups"), cleaned("user groups"), reverts}, // member
	})
	// The people whom an identity provider pushes: place ‖ kind ‖ …
	AreaRoster = area(0x11, placed, kinds{
		{0x01, Level3, Nobody, none, none, derived},                                      // totals
		{0x02, Level3, UserInValue, exported("scim"), cleaned("scim"), repeated("scim")}, // provisioned user
		{0x03, Level3, UserInValue, derived, cleaned("scim"), derived},                   // search term
		{0x04, Level3, Nobody, none, none, derived},                                      // count of users
		{0x05, Level3, UserInKey, derived, cleaned("scim"), derived},                     // pending update of an account
		{0x06, Level3, UserInValue, derived, cleaned("scim"), derived},                   // unique term
		{0x07, Level4, Nobody, none, none, reverts},                                      // SCIM group
		{0x08, Level4, Nobody, none, none, derived},                                      // name of a SCIM group
		{0x09, Level4, UserInValue, exported("scim"), cleaned("scim"), repeated("scim")}, // member of a SCIM group
		{0x0a, Level4, UserInValue, exported("scim"), cleaned("scim"), repeated("scim")}, // SCIM groups of a user
		{0x0b, Level4, Nobody, none, none, repeated("scim")},                             // mapping to a conversation
	})

	// Conversations: place ‖ kind ‖ …
	// A restore acts as the members before it removes them, and removes them before it bans them.
	AreaConv = area(0x02, placed, kinds{
		{0x02, Level1, UserInValue, exported("entries"), erased("messages"), repeated("messages")},             // entry
		{0x01, Level1, Nobody, none, none, repeated("settings")},                                               // settings
		{0x0b, Level2, UserInValue, credential, onlyID, repeated("invitations")},                               // invitation
		{0x2b, Level4, UserInValue, credential, onlyID, repeated("incoming webhooks")},                         // incoming webhook
		{0x03, Level1, UserInKey, exported("memberships"), cleaned("memberships"), repeated("members")},        // member
		{0x27, Level4, UserInKey, exported("restrictions"), cleaned("restrictions"), repeated("restrictions")}, // ban or restriction
		{0x05, Level1, UserInKey, bookkeeping, onlyID, derived},                                                // client ID
		{0x06, Level1, UserInKey, bookkeeping, onlyID, reverts},                                                // rejected requests
		{0x07, Level1, Nobody, none, none, derived},                                                            // block of client IDs
		{0x08, Level2, UserInValue, derived, erased("messages"), derived},                                      // notes of a message
		{0x09, Level2, UserInKey, exported("entries"), erased("messages"), reverts},                            // reaction
		{0x0a, Level2, Nobody, none, none, derived},                                                            // reply
		{0x0c, Level3, Nobody, none, none, derived},                                                            // message with attachments
		{0x0e, Level3, UserInKey, credential, signed, signed},                                                  // wrapped key
		{0x0f, Level3, Nobody, none, none, signed},                                                             // change of keys or devices
		{0x10, Level3, Nobody, none, none, derived},                                                            // deleted messages
		{0x11, Level3, Nobody, none, none, derived},                                                            // entries outside the timeline
		{0x12, Level3, UserInKey, bookkeeping, onlyID, reverts},                                                // read position in a thread
		{0x13, Level3, Nobody, none, none, derived},                                                            // mention of everyone
		{0x14, Level3, UserInKey, bookkeeping, onlyID, reverts},                                                // rate limit of key changes
		{0x1a, Level3, Nobody, none, none, reverts},                                                            // avatar
		{0x1c, Level3, Nobody, none, none, derived},                                                            // deleted attachment
		{0x20, Level4, UserInKey, bookkeeping, onlyID, repeated("messages")},                                   // job that deletes a user's messages
		{0x24, Level4, UserInKey, derived, onlyID, repeated("members")},                                        // former reader
		{0x28, Level4, UserInKey, credential, onlyID, reverts},                                                 // invitation with which a user joined
		{0x29, Level4, UserInValue, exported("entries"), erased("reports"), reverts},                           // report case, with its entries
		{0x2a, Level4, Nobody, none, none, derived},                                                            // open report case
		{0x2e, Level4, Nobody, none, none, reverts},                                                            // import progress and references
		{0x30, Level4, UserInKey, derived, cleaned("memberships"), repeated("scim")},                           // member whom a SCIM group added
		{0x31, Level4, Nobody, none, none, reverts},                                                            // version of a SCIM synchronization
		{0x32, Level5, Nobody, none, none, derived},                                                            // time of an entry from the future
		{0x33, Level5, UserInKey, derived, cleaned("memberships"), derived},                                    // member index of a large channel
		{0x34, Level5, UserInKey, derived, onlyID, derived},                                                    // follower of a thread in a large channel
		{0x39, Level5, UserInKey, derived, onlyID, derived},                                                    // threads by follower
		{0x3c, Level5, UserInKey, derived, onlyID, derived},                                                    // author who needs no membership
		{0x3d, Level5, Nobody, none, none, derived},                                                            // sender index
		{0x48, Level7, UserInValue, othersText, onlyID, derived},                                               // members mentioned through user groups
	})

	// Conversations by author: user ‖ 0 ‖ conversation
	AreaAuthor = area(0x18, spread(bySecondID), kinds{{0, Level5, UserInKey, derived, onlyID, derived}})
	// What lists show of conversations: place ‖ kind ‖ …
	AreaFeed = area(0x04, placed, kinds{{0x01, Level2, Nobody, none, none, derived}})
	// Read states and blocks, by user: place ‖ user ‖ conversation
	AreaMark = area(0x05, spread(byMark), kinds{{0, Level2, UserInPlace, exported("memberships"), onlyID, repeated("members")}})
	// Messages that mention users, by user: place ‖ user ‖ time ‖ …
	AreaMention = area(0x0c, spread(byMention), kinds{{0, Level2, UserInPlace, othersText, othersText, derived}})
	// Uploaded files: place ‖ file id
	AreaFile = area(0x0d, placed, kinds{{0, Level3, UserInValue, exported("entries"), erased("messages"), repeated("messages")}})
	// What an append needs of a conversation that is not in memory: place
	AreaSummary = area(0x0f, placed, kinds{{0, Level3, Nobody, none, none, derived}})
	// The channels in the channel directory: place
	AreaListing = area(0x15, placed, kinds{{0, Level4, Nobody, none, none, repeated("settings")}})
	// Active calls: place
	AreaCall = area(0x58, placed, kinds{{0, Level9, UserInValue, inCall, inCall, callEnds}})
	// The change index: slot ‖ padding ‖ offset
	AreaChange = area(0x12, slotted, kinds{{0, Level4, Nobody, none, none, derived}})
	// Cluster webhooks: place
	AreaWebhook = area(0x13, placed, kinds{{0, Level4, Nobody, none, none, repeated("webhooks")}})
	// Remembered requests: slot ‖ bucket
	AreaRequest = area(0x17, slotted, kinds{{0, Level5, Nobody, none, none, reverts}})
	// The temporary rows of a slot move: letter ‖ …
	AreaMove = area(0x09, stays, kinds{{0, Level3, Nobody, none, none, notRestored}})
	// The rows of the meta group, which has no slots: letter ‖ …
	AreaMeta = area(0x03, slotRule{}, kinds{
		{'a', Level2, UserInValue, bookkeeping, onlyID, notRestored}, // first administrator
		{'b', Level3, Nobody, none, none, notRestored},               // rebalancing requests
		{'c', Level1, Nobody, none, none, notRestored},               // cluster
		{'g', Level1, Nobody, none, none, notRestored},               // Raft group
		{'k', Level3, Nobody, none, none, notRestored},               // certificate authorities
		{'l', Level3, UserInValue, audit, audit, notRestored},        // audit log
		{'m', Level3, Nobody, none, none, notRestored},               // slot moves
		{'n', Level1, Nobody, none, none, notRestored},               // node
		{'s', Level1, Nobody, none, none, notRestored},               // slots
		{'t', Level3, Nobody, none, none, notRestored},               // join token
		{'x', Level1, Nobody, none, none, notRestored},               // removed node
	})

	// Rows of a whole Raft group: letter ‖ …
	AreaGroup = lettered(0x01, []letter{
		{spread(byFirstID), kind{'A', Level4, UserInKey, bookkeeping, transient, derived}},              // job that deletes a user's messages
		{stays, kind{'B', Level2, Nobody, none, none, derived}},                                         // progress of the backfill job
		{stays, kind{'C', Level4, Nobody, none, none, derived}},                                         // version of the channel directory
		{spread(byID), kind{'D', Level2, UserInKey, bookkeeping, transient, repeated("deleted users")}}, // deleted user
		{spread(byID), kind{'E', Level2, Nobody, none, none, repeated("messages")}},                     // deleted conversation
		{spread(byPlace), kind{'F', Level3, Nobody, none, none, derived}},                               // file to delete from the bucket
		{spread(byID), kind{'G', Level5, Nobody, none, none, derived}},                                  // deleted conversation that has entries
		{spread(byID), kind{'H', Level6, UserInKey, derived, derived, derived}},                         // enabled administrator
		{spread(bySignIn), kind{'I', Level3, UserInKey, derived, deleted("sso"), derived}},              // index of SSO sign-ins
		{spread(byID), kind{'J', Level4, UserInKey, bookkeeping, transient, reverts}},                   // account awaiting default channels
		{spread(bySlot), kind{'K', Level4, Nobody, none, none, reverts}},                                // state of a slot's change index
		{stays, kind{'L', Level1, Nobody, none, none, reverts}},                                         // feature level
		{stays, kind{'M', Level3, Nobody, none, none, notRestored}},                                     // slot ownership
		{spread(bySecondID), kind{'N', Level4, UserInKey, derived, cleaned("restrictions"), derived}},   // index of restrictions
		{spread(byID), kind{'O', Level4, UserInKey, derived, derived, derived}},                         // disabled user
		{stays, kind{'P', Level2, Nobody, none, none, reverts}},                                         // log position of push notifications
		{stays, kind{'Q', Level5, Nobody, none, none, reverts}},                                         // hashes of applied requests
		{spread(byID), kind{'R', Level2, Nobody, none, none, derived}},                                  // conversation with limited retention
		{stays, kind{'T', Level2, Nobody, none, none, derived}},                                         // number of push subscriptions
		{stays, kind{'U', Level3, UserInKey, derived, derived, derived}},                                // storage usage of a user
		{spread(byID), kind{'V', Level3, Nobody, none, none, derived}},                                  // storage usage of a conversation
		{stays, kind{'W', Level5, Nobody, none, none, derived}},                                         // progress of the author backfill
		{spread(byID), kind{'X', Level4, UserInKey, bookkeeping, transient, repeated("deleted users")}}, // user who is being erased
		{stays, kind{'Y', Level5, Nobody, none, none, reverts}},                                         // log position of email notices
		{spread(byID), kind{'Z', Level6, UserInKey, bookkeeping, transient, reverts}},                   // user whose links are being revoked
	})
)
