package chat

// Code is a machine-readable error code. Clients should branch on the code, never on the error message. New
// codes may be added, but the value and meaning of a released code never change.
type Code string

// Error codes. Package wire maps each code to an HTTP status, a WebSocket close code and a retry policy. See
// docs/reference/errors.md.
const (
	OK       Code = ""         // no error
	Internal Code = "internal" // an internal server error; the server's log has the cause

	// Errors caused by the request.
	Invalid           Code = "invalid"             // a field is missing or malformed
	TooLarge          Code = "too_large"           // a size limit was exceeded
	InvalidUTF8       Code = "invalid_utf8"        // a string is not valid UTF-8
	UnknownType       Code = "unknown_type"        // the type of a frame, command or entry is unknown
	UnsupportedVer    Code = "unsupported_version" // this node does not support the requested protocol version
	Unauthenticated   Code = "unauthenticated"     // the token is missing, invalid or expired
	Forbidden         Code = "forbidden"           // the caller's role does not allow the request
	NotFound          Code = "not_found"           // the resource does not exist, or the caller is not a member
	Exists            Code = "exists"              // the name or ID is already in use
	Conflict          Code = "conflict"            // the request conflicts with stored state, such as a reused client ID
	PredecessorAbsent Code = "predecessor_missing" // the message referenced by `after` has not been stored
	Expired           Code = "expired"             // the client ID is older than the deduplication window
	MemberLimit       Code = "member_limit"        // the conversation has reached its member limit
	LastOwner         Code = "last_owner"          // the change would leave the conversation without an owner
	AlreadyMember     Code = "already_member"      // the user is already a member
	NotMember         Code = "not_member"          // the user to remove or change is not a member
	FixedMembers      Code = "fixed_members"       // the members of a direct conversation cannot be changed
	StaleKey          Code = "stale_key"           // the encrypted conversation has a newer key, or needs a new one
	StaleLogin        Code = "stale_login"         // the request requires a recent sign-in

	// Errors caused by the state of the cluster or the connection.
	Busy        Code = "busy"         // a queue is full; retry after retry_after
	RateLimited Code = "rate_limited" // the caller exceeded a rate limit; retry after retry_after
	Unavailable Code = "unavailable"  // no quorum responded in time; the write may have succeeded, so retry with the same ID
	DiskFull    Code = "disk_full"    // free disk space is below the configured minimum, so writes are rejected; reads still work
	Moved       Code = "moved"        // another node now leads the Raft group
	NotLeader   Code = "not_leader"   // this node does not lead the Raft group, and the leader is unknown
	Behind      Code = "behind"       // this replica has not yet reached min_seq
	ShuttingDn  Code = "shutting_down"
	SlowReader  Code = "slow_reader" // the client read too slowly; resume after the last sequence number received
	Replaced    Code = "replaced"    // a newer connection of the same session replaced this one
	WrongClust  Code = "wrong_cluster"
	BadToken    Code = "bad_join_token" // the cluster join token is invalid
	Timeout     Code = "timeout"        // the caller's deadline expired
	Canceled    Code = "canceled"       // the caller canceled the request
	Corrupt     Code = "corrupt"        // a checksum or proof failed verification
)
