package wire

import (
	"errors"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// Fault describes how an error code is reported: its HTTP status, its WebSocket close code, and whether a retry of the same
// request can succeed. After a close code of 40xx a client should reconnect. After 45xx it must fix the cause first.
type Fault struct {
	Code  chat.Code
	HTTP  int
	Close int
	Retry bool
	Title string // a short description that applies to every error with this code
}

// faults has one row per code. Only append to it, because released clients depend on the HTTP statuses and close codes.
var faults = [...]Fault{
	{chat.Internal, 500, 4000, true, "internal server error"},
	{chat.ShuttingDn, 503, 4001, true, "the node is shutting down, draining or isolated; connect to another node"},
	{chat.SlowReader, 429, 4002, true, "the client is reading too slowly; reconnect and resume from the last sequence number"},
	{chat.Busy, 503, 4003, true, "the server is busy; try again later"},
	{chat.RateLimited, 429, 4004, true, "rate limit exceeded; try again later"},
	{chat.Unavailable, 503, 4005, true, "temporarily unavailable; a write may still have been applied, so retry it with the same ID"},
	{chat.DiskFull, 507, 4006, true, "the server is low on disk space and rejects writes; reads still work"},
	{chat.Moved, 503, 4007, true, "another node now handles this request; try again"},
	{chat.NotLeader, 503, 4008, true, "this node is not the Raft leader; try again"},
	{chat.Behind, 503, 4009, true, "this replica has not caught up yet; try again"},
	{chat.Timeout, 504, 4010, true, "the request timed out"},
	{chat.Canceled, 499, 4011, true, "the request was canceled"},
	{chat.PredecessorAbsent, 409, 4012, true, "the message referenced by the after field has not been appended; send that message first"},
	{chat.Invalid, 400, 4500, false, "the request is invalid"},
	{chat.Unauthenticated, 401, 4501, false, "missing or invalid credentials"},
	{chat.TooLarge, 413, 4502, false, "the request exceeds a size limit"},
	{chat.InvalidUTF8, 400, 4503, false, "the text is not valid UTF-8"},
	{chat.UnknownType, 400, 4504, false, "unknown request type"},
	{chat.UnsupportedVer, 400, 4505, false, "unsupported protocol or format version"},
	{chat.Forbidden, 403, 4506, false, "permission denied"},
	{chat.NotFound, 404, 4507, false, "the resource does not exist, or you do not have access to it"},
	{chat.Exists, 409, 4508, false, "the name or ID is already in use"},
	{chat.Conflict, 409, 4509, false, "the request conflicts with an earlier request or with the current state"},
	{chat.Expired, 410, 4510, false, "the message ID or the requested resource has expired"},
	{chat.MemberLimit, 409, 4511, false, "the maximum number of members, devices, nodes or Raft groups has been reached"},
	{chat.LastOwner, 409, 4512, false, "the last owner or administrator cannot be removed"},
	{chat.AlreadyMember, 409, 4513, false, "the user is already a member of the conversation"},
	{chat.NotMember, 409, 4514, false, "the specified user or node is not a member"},
	{chat.FixedMembers, 409, 4515, false, "the members of a direct conversation cannot be changed"},
	{chat.Replaced, 409, 4516, false, "the connection was replaced by a newer connection from the same device"},
	{chat.WrongClust, 409, 4517, false, "the node belongs to a different cluster"},
	{chat.BadToken, 403, 4518, false, "the join token is invalid"},
	{chat.Corrupt, 500, 4519, false, "data is corrupt or failed verification"},
	{chat.StaleKey, 409, 4013, true, "the encryption key is out of date; encrypt the message again with the current key"},
	{chat.StaleLogin, 403, 4520, false, "this action requires a sign-in within the last 10 minutes; sign in again"},
}

// Faults returns the descriptions of all error codes. The caller may modify the slice.
func Faults() []Fault { return append([]Fault(nil), faults[:]...) }

// FaultOf returns the description of an error code. For an unknown code, it returns the description of [chat.Internal].
func FaultOf(code chat.Code) Fault {
	for i := range faults {
		if faults[i].Code == code {
			return faults[i]
		}
	}
	return faults[0]
}

// OfService reports whether the code means an internal server error (HTTP 500), whose cause the server must log.
func (f Fault) OfService() bool { return f.HTTP == 500 }

// CodeOfClose returns the error code for the WebSocket close code n, and whether n is known.
func CodeOfClose(n int) (chat.Code, bool) {
	for i := range faults {
		if faults[i].Close == n {
			return faults[i].Code, true
		}
	}
	return chat.OK, false
}

// Explain returns the parts of err that are safe to send to a client: its code, its message and its retry delay. Wrapped causes
// are never included. An error that is not a [*chat.Error] is reported as [chat.Internal] with a generic message.
func Explain(err error) (code chat.Code, msg string, retryAfter time.Duration) {
	var e *chat.Error
	if !errors.As(err, &e) || e.Code == chat.OK {
		return chat.Internal, faults[0].Title, 0
	}
	msg = e.Msg
	if msg == "" {
		msg = FaultOf(e.Code).Title
	}
	return e.Code, msg, e.RetryAfter
}
