package endpoint

import (
	"fmt"
	"net/http"

	"github.com/chatnode/chatnode/chat"
)

// PersistentFailures is the number of failures of one request after which its content is suspected.
const PersistentFailures = 3

const (
	throttledFailures = 10       // the same for 429, because smaller batches make a rate limit worse
	portableBytesMax  = 64 << 10 // the size that CloudEvents asks every consumer to accept
)

// ShouldSplit reports whether a batch that has failed a number of times should be sent in smaller parts.
func ShouldSplit(status, failures int) bool {
	if status == http.StatusTooManyRequests {
		return failures >= throttledFailures
	}
	return Classify(status) == Rejection || failures >= PersistentFailures
}

// Attempt describes a failed request that had a single event.
type Attempt struct {
	Status, Bytes  int
	Failures       int  // of this event, including this attempt
	OthersAccepted bool // the endpoint has accepted another request since the event first failed
}

// Oversized reports whether the event should be replaced with a reference. Many servers enforce their size limit with 400, 500 or a closed
// connection instead of 413. The last two count only if the endpoint is known to work, so that an outage costs no event its content.
func (a Attempt) Oversized() bool {
	class := Classify(a.Status)
	switch {
	case a.Status == http.StatusRequestEntityTooLarge:
		return true
	case a.Bytes <= portableBytesMax, a.Status == http.StatusTooManyRequests, a.Status == http.StatusServiceUnavailable:
		return false
	default:
		return class == Rejection || class == Outage && a.Failures >= PersistentFailures && a.OthersAccepted
	}
}

// AppendReference appends the JSON object that stands for an oversized entry. It has neither `was` nor `body_hash`, so that released SDKs
// read it as an entry of an unknown type, and not as an empty or erased message. Valid IDs need no escaping.
func AppendReference(dst []byte, e *chat.Entry, typeName string) []byte {
	return fmt.Appendf(dst, `{"conv":%q,"seq":%d,"msg_no":%d,"time":%d,"sender":%q,"type":"reference","entry_type":%q}`,
		e.Conv, e.Seq, e.MsgNo, e.TimeMS, e.Sender, typeName)
}
