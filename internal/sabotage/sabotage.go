// Package sabotage injects deliberate bugs, to prove that the test suites detect them (negative controls). A binary built with
// the tag chaoscontrol breaks the one guarantee that the environment variable CHATNODE_SABOTAGE selects, and the chaos harness or
// a test must then fail.
//
// In builds without the tag chaoscontrol, the functions return constants, so they cost nothing, and CHATNODE_SABOTAGE is not read.
package sabotage

// NoFsync makes the Raft log acknowledge writes before they are on disk.
func NoFsync() bool { return chosen == "nofsync" }

// NoDedup makes the conversation state machine append a retried message a second time.
func NoDedup() bool { return chosen == "nodedup" }

// StaleRead makes linearizable reads skip the quorum check.
func StaleRead() bool { return chosen == "staleread" }

// NoGate admits every process that claims a node's ID, even one that runs on a copy of the node's data directory.
func NoGate() bool { return chosen == "nogate" }

// OwnClock makes every process trust its system clock instead of cluster time.
func OwnClock() bool { return chosen == "ownclock" }

// NoAccess injects a bug that lets former members read the whole conversation.
func NoAccess() bool { return chosen == "noaccess" }

// KeepHistory injects a bug that lets former members read the entries from before their removal.
func KeepHistory() bool { return chosen == "keephistory" }

// NoOrder makes the SDK forget a message after reporting to the sender that it failed.
func NoOrder() bool { return chosen == "noorder" }

// NewField adds a field to the record of a node.
func NewField() bool { return chosen == "newfield" }

// FeedSkip omits some changes from the stored rows from which users' conversation lists are built.
func FeedSkip() bool { return chosen == "feedskip" }

// FeedToken makes the sync token of a conversation list skip one change that the response does not contain.
func FeedToken() bool { return chosen == "feedtoken" }

// FilterMiss omits new users from the filter with which conversation lists skip Raft groups.
func FilterMiss() bool { return chosen == "filtermiss" }

// IndexSkip drops the updates of the list index for half of the conversations that wake up.
func IndexSkip() bool { return chosen == "indexskip" }

// IndexEarly acknowledges commands without waiting for the list index.
func IndexEarly() bool { return chosen == "indexearly" }

// MarkBack injects a bug that lets a read position move backwards.
func MarkBack() bool { return chosen == "markback" }

// Miscount injects a bug that counts messages after the read position as read.
func Miscount() bool { return chosen == "miscount" }

// NoBlock injects a bug that accepts messages from blocked users.
func NoBlock() bool { return chosen == "noblock" }

// NoBan injects a bug that lets banned users join again.
func NoBan() bool { return chosen == "noban" }

// TwoAccounts injects a bug that allows a user name to be registered twice.
func TwoAccounts() bool { return chosen == "twoaccounts" }

// DeafSession injects a bug that accepts sessions that have been revoked.
func DeafSession() bool { return chosen == "deafsession" }

// ByVersion injects a bug that applies a rule of the newest feature level regardless of the Raft group's level.
func ByVersion() bool { return chosen == "byversion" }

// FeedEarly injects a bug that makes live updates of the conversation list show the next entry before it is committed.
func FeedEarly() bool { return chosen == "feedearly" }

// UpdateSkip injects a bug that omits the rows from the list updates that leaders send.
func UpdateSkip() bool { return chosen == "updateskip" }

// SilentSkip injects a bug that omits entries from a live subscription without reporting the gap.
func SilentSkip() bool { return chosen == "silentskip" }

// KeepBody hides the deletion of a message from the storage layer, so that its body stays on disk.
func KeepBody() bool { return chosen == "keepbody" }

// EarlyActivate lets the target of a slot move start serving the slots before the source has stopped accepting writes
// to them.
func EarlyActivate() bool { return chosen == "earlyactivate" }

// ZoneBlind makes replica placement notice only whether a zone is used twice, and not how many voters it holds.
func ZoneBlind() bool { return chosen == "zoneblind" }

// FileLost injects a bug that stores an upload on only one replica, and prevents the others from fetching it.
func FileLost() bool { return chosen == "filelost" }

// FileLeak injects a bug that lets former members download attachments.
func FileLeak() bool { return chosen == "fileleak" }

// FileStays injects a bug that prevents stored files from being deleted.
func FileStays() bool { return chosen == "filestays" }

// ChangeSkip injects a bug that omits entries from the change index.
func ChangeSkip() bool { return chosen == "changeskip" }

// LateRequest injects a bug that applies every attempt of a request, however late it arrives.
func LateRequest() bool { return chosen == "laterequest" }

// Resend injects a bug that sends a scheduled message a second time, with another client ID.
func Resend() bool { return chosen == "resend" }
