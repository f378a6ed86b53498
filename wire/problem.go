package wire

import (
	"strconv"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// ProblemType is the prefix of a problem document's type field. The error code follows it.
const ProblemType = "urn:chatnode:error:"

// ProblemContentType is the media type of a problem document (RFC 9457).
const ProblemContentType = "application/problem+json"

// Problem is the body of an HTTP error response (RFC 9457).
type Problem struct {
	Status       int // the HTTP status, which is usually the one that [FaultOf] returns for Code
	Code         chat.Code
	Detail       string
	RequestID    string
	RetryAfterMS uint64
	NoToken      bool // whether the request had no token; affects only the WWW-Authenticate header
	Reason       chat.Reason
	Args         chat.Args
}

// ProblemOf converts err to a Problem that is safe to send to a client; see [Explain].
func ProblemOf(err error) Problem {
	code, msg, retry := Explain(err)
	reason, args := chat.ReasonOf(err)
	return Problem{
		Status: FaultOf(code).HTTP, Code: code, Reason: reason, Args: args, Detail: msg,
		RetryAfterMS: uint64((max(retry, 0) + time.Millisecond - 1) / time.Millisecond),
	}
}

// SetHeaders calls the function `set` for each HTTP header that must accompany the problem.
func (p *Problem) SetHeaders(set func(name, value string)) {
	set("Content-Type", ProblemContentType)
	set("Cache-Control", "no-store")
	if p.RetryAfterMS > 0 {
		set("Retry-After", strconv.FormatUint((p.RetryAfterMS+999)/1000, 10))
	}
	if p.Code == chat.Unauthenticated {
		challenge := "Bearer"
		if !p.NoToken {
			challenge += ` error="invalid_token"` // RFC 6750, 3.1
		}
		set("WWW-Authenticate", challenge)
	}
}

// AppendProblem appends p to dst as a JSON object.
func AppendProblem(dst []byte, p *Problem) []byte { return braces(appendProblem(dst, p), len(dst)) }
