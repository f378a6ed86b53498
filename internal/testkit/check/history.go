package check

import (
	"crypto/sha256"
	"encoding/binary"
)

// Kind says what an operation asked for.
type Kind string

// The kinds of operations.
const (
	Create  Kind = "create"  // a conversation; its entry is seq 1
	Append  Kind = "append"  // one message
	Members Kind = "members" // a membership change, an entry like any other
	Amend   Kind = "amend"   // a message is edited, erased, pinned or reacted to, by an entry
	Read    Kind = "read"    // a default read: linearizable
	Stale   Kind = "stale"   // a read from any replica, named as such
	Feed    Kind = "feed"    // the conversations of a user, or what changed among them
	Mark    Kind = "mark"    // the user has read Conv up to Upto
	Set     Kind = "set"     // the user blocks the other one in a direct conversation, or no more

	Register Kind = "register" // the name User, under the request MsgID
	SignOut  Kind = "sign_out" // the session Device of User ends
	Act      Kind = "act"      // User does something by the session Device
)

// aboutAccounts reports whether the operation concerns accounts rather than a conversation.
func (k Kind) aboutAccounts() bool { return k == Register || k == SignOut || k == Act }

// writes reports whether the operation makes an entry.
func (k Kind) writes() bool { return k == Create || k == Append || k == Members || k == Amend }

// Outcome says what the caller knows of the effect of an operation.
type Outcome string

// The outcomes.
const (
	OK      Outcome = "ok"
	Refused Outcome = "refused" // certainly without effect
	Unknown Outcome = "unknown" // may have happened, may happen still
)

// Sum is a digest of an entry's visible fields, except its position and time. Senders and readers both compute it with [SumOf].
type Sum uint64

// SumOf digests the fields of an entry, each with its length.
func SumOf(fields ...string) Sum {
	h := sha256.New()
	var n [8]byte
	for _, f := range fields {
		binary.BigEndian.PutUint64(n[:], uint64(len(f)))
		h.Write(n[:])
		h.Write([]byte(f))
	}
	return Sum(binary.BigEndian.Uint64(h.Sum(nil)))
}

// Change is one line of a membership entry: the role of a user from that entry
// on, 0 after a removal.
type Change struct {
	User string `json:"u"`
	Role uint8  `json:"r,omitempty"`
}

// RoleWriter is the lowest role that may append messages.
const RoleWriter = 2

// Seen is an entry as a read or a subscription showed it.
type Seen struct {
	Seq    uint64 `json:"s"`
	Sum    Sum    `json:"h"`
	TimeMS int64  `json:"ms"`
	Erased bool   `json:"x,omitempty"` // without its text, so that Sum is not what was sent
	Shows  uint64 `json:"e,omitempty"` // with Erased: the edit whose text it has instead
}

// Op is one operation of one client. Call and Return are nanoseconds on the one
// monotonic clock of the recording process.
type Op struct {
	ID      int64   `json:"id"`
	Kind    Kind    `json:"kind"`
	Conv    string  `json:"conv"`
	User    string  `json:"user"`
	Device  string  `json:"device,omitempty"`
	Call    int64   `json:"call"`
	Return  int64   `json:"return,omitempty"`
	Outcome Outcome `json:"outcome,omitempty"`
	Code    string  `json:"code,omitempty"` // of a failure, for people

	// What was sent, by all that write.
	MsgID   string   `json:"msg,omitempty"`
	N       int64    `json:"n,omitempty"` // place in what the device sent to Conv, 0 = claims no order
	Sum     Sum      `json:"sum,omitempty"`
	Changes []Change `json:"changes,omitempty"`

	// The acknowledgement.
	Seq    uint64 `json:"seq,omitempty"`
	MsgNo  uint64 `json:"msg_no,omitempty"`
	TimeMS int64  `json:"ms,omitempty"`
	Root   string `json:"root,omitempty"` // over the first Size entries; "" = not given
	Size   uint64 `json:"size,omitempty"`

	// A read requests at most Limit entries, starting at From. From 0 requests the latest entries. Head is the head in the
	// response, and More is set if the response was truncated.
	From    uint64 `json:"from,omitempty"`
	Limit   uint64 `json:"limit,omitempty"`
	MinSeq  uint64 `json:"min_seq,omitempty"`
	Head    uint64 `json:"head,omitempty"`
	More    bool   `json:"more,omitempty"`
	Node    string `json:"node,omitempty"`
	Entries []Seen `json:"entries,omitempty"`

	// For a feed operation, the rows in the response. After identifies the feed operation whose token was passed, or is 0. Rows
	// that have not changed since then are omitted.
	After   int64 `json:"after,omitempty"`
	Partial bool  `json:"partial,omitempty"` // the answer said that some are missing
	Weak    bool  `json:"weak,omitempty"`    // it may be from before the call: a live frame, or of a leader that has been replaced
	Indexed bool  `json:"indexed,omitempty"` // the cluster may use the list index, so a change is due only once it is acknowledged
	Rows    []Row `json:"rows,omitempty"`

	Upto  uint64 `json:"upto,omitempty"`  // of Mark
	Block bool   `json:"block,omitempty"` // of Set
}

// Row is one conversation in the feed of a user.
type Row struct {
	Conv   string `json:"c"`
	Head   uint64 `json:"s"`
	MsgNo  uint64 `json:"n"`            // messages up to Head
	Read   uint64 `json:"r,omitempty"`  // how far the user has read
	ReadNo uint64 `json:"rn,omitempty"` // messages up to Read

	Version uint64 `json:"v,omitempty"`
}

// Delivery is one entry pushed to a subscriber at a time.
type Delivery struct {
	Seen
	At int64 `json:"t"`
}

// Skip is the announcement that a stream leaves out the entries From to To.
type Skip struct {
	From  uint64 `json:"from"`
	To    uint64 `json:"to"`
	After int    `json:"-"` // how many entries the stream had delivered before
}

// Stream records everything that one subscription delivered, across reconnections.
type Stream struct {
	ID   int64      `json:"id"`
	Conv string     `json:"conv"`
	User string     `json:"user"`
	From uint64     `json:"from"` // the first seq asked for
	Got  []Delivery `json:"got,omitempty"`
	// MaySkip says that the subscription asked for the newest entries only.
	MaySkip bool   `json:"may_skip,omitempty"`
	Skips   []Skip `json:"skips,omitempty"`
	// Live is set if the subscription was still active when the run ended. It must then have received every entry that its user may
	// see.
	Live bool `json:"live,omitempty"`
}

// Note records an event other than an operation, such as an injected fault or the start of a phase.
type Note struct {
	At   int64  `json:"t"`
	Text string `json:"text"`
}

// History is a whole run.
type History struct {
	Ops     []Op
	Streams []Stream
	Notes   []Note

	FormerMembersRead bool // some nodes may show a former member the entries from before their removal
}

// Entry is an entry of the final log as one replica holds it.
type Entry struct {
	Seen
	MsgID   string   `json:"id"`
	Sender  string   `json:"u"`
	Device  string   `json:"d,omitempty"`
	MsgNo   uint64   `json:"n"`
	Message bool     `json:"m,omitempty"`   // counts in MsgNo, needs the role of a writer
	All     bool     `json:"all,omitempty"` // on seq 1: newcomers may read all history
	Changes []Change `json:"changes,omitempty"`
	Erases  uint64   `json:"erases,omitempty"`  // the message whose text is gone from here on
	Edits   uint64   `json:"edits,omitempty"`   // the message that has a new text
	Reacts  uint64   `json:"reacts,omitempty"`  // the message to which the sender's reactions change
	Removes string   `json:"removes,omitempty"` // the reaction that is removed
	Adds    string   `json:"adds,omitempty"`    // the reaction that is added afterwards
	Root    string   `json:"root,omitempty"`    // over the entries up to this one; "" = not computed
}

// Final is a conversation after the run: the whole log as read from each
// replica, at the same applied index.
type Final struct {
	Conv     string
	Replicas map[string][]Entry
	Roots    map[string]string // replica → root it states for the whole log
}

// Hashes are the state hashes of one group by replica, at the same applied
// index.
type Hashes struct {
	Group    string
	Replicas map[string]string
}
