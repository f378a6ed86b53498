// Package sabotage is the switch of the negative controls: a binary built with
// the tag chaoscontrol breaks one guarantee on purpose, chosen by the environment
// variable CHATNODE_SABOTAGE, and the chaos harness or a test has to notice. A
// suite that never fails proves nothing.
//
// In every other build the functions are constants, so that the hooks cost
// nothing, and the variable is not read.
package sabotage

// NoFsync makes the log answer before its bytes are on disk.
func NoFsync() bool { return chosen == "nofsync" }

// NoDedup makes the conversation machine append a retried message again.
func NoDedup() bool { return chosen == "nodedup" }

// StaleRead makes a default read skip the quorum round.
func StaleRead() bool { return chosen == "staleread" }

// NoAccess shows the whole of a conversation to whoever was a member once.
func NoAccess() bool { return chosen == "noaccess" }

// NoOrder makes the SDK forget a message when its sender was told that it failed.
func NoOrder() bool { return chosen == "noorder" }

// NewField adds a field to the record of a node.
func NewField() bool { return chosen == "newfield" }

// FeedSkip leaves some changes out of the rows that feeds are read from.
func FeedSkip() bool { return chosen == "feedskip" }

// FeedToken makes the token of a feed cover one change more than the answer.
func FeedToken() bool { return chosen == "feedtoken" }

// MarkBack lets a later mark of less read replace an earlier one.
func MarkBack() bool { return chosen == "markback" }

// Miscount counts messages behind a read mark as read.
func Miscount() bool { return chosen == "miscount" }

// NoBlock takes messages from who is blocked.
func NoBlock() bool { return chosen == "noblock" }

// TwoAccounts lets a name be registered again.
func TwoAccounts() bool { return chosen == "twoaccounts" }

// DeafSession takes sessions that have ended.
func DeafSession() bool { return chosen == "deafsession" }

// ByVersion writes rows for feeds whatever the level of the group.
func ByVersion() bool { return chosen == "byversion" }

// FeedEarly makes live rows of feeds show the next entry before it is committed.
func FeedEarly() bool { return chosen == "feedearly" }

// SilentSkip leaves entries out of a live subscription without saying so.
func SilentSkip() bool { return chosen == "silentskip" }

// KeepBody keeps from the storage that a text was erased.
func KeepBody() bool { return chosen == "keepbody" }

// EarlyActivate lets the target of a move take the slots before the source has frozen them.
func EarlyActivate() bool { return chosen == "earlyactivate" }

// FileLost keeps an upload on one replica, and lets no other fetch it.
func FileLost() bool { return chosen == "filelost" }

// FileLeak gives files to former members.
func FileLeak() bool { return chosen == "fileleak" }

// FileStays deletes no stored file.
func FileStays() bool { return chosen == "filestays" }
