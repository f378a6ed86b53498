package meta

import (
	"encoding/binary"
	"math"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// Limits of the audit log.
const (
	RecordsMax = 65_536 // records kept

	textBytesMax   = 160
	targetBytesMax = 512
	repeatsWithin  = 64 // number of recent records that are searched to detect a retry
)

// Record is an entry of the audit log. The state machine fills in N and TimeMS, and also fills in Result if the record
// accompanies a command.
type Record struct {
	N       uint64       `json:"n"` // sequence number, starting at 1, without gaps
	TimeMS  int64        `json:"time_ms"`
	ID      string       `json:"-"` // generated randomly by the proposer, to detect retries
	Actor   string       `json:"actor"`
	Remote  string       `json:"remote,omitempty"`
	Node    shard.NodeID `json:"node"` // the node that received the request
	Request string       `json:"request_id,omitempty"`
	Action  string       `json:"action"`
	Target  string       `json:"target,omitempty"`
	Result  chat.Code    `json:"result,omitempty"` // the error code, if the request was rejected
}

// Walk implements [fsm.Walker].
func (r *Record) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &r.N, math.MaxUint64)
	fsm.Uint(f, 2, &r.TimeMS, math.MaxInt64)
	fsm.Text(f, 3, &r.ID)
	fsm.Text(f, 4, &r.Actor)
	fsm.Text(f, 5, &r.Remote)
	fsm.Text(f, 6, &r.Node)
	fsm.Text(f, 7, &r.Request)
	fsm.Text(f, 8, &r.Action)
	fsm.Text(f, 9, &r.Target)
	fsm.Text(f, 10, &r.Result)
}

// Clipped returns the record with its strings truncated to the stored limits.
func (r Record) Clipped() Record {
	r.ID, r.Actor, r.Remote = clip(r.ID, textBytesMax), clip(r.Actor, textBytesMax), clip(r.Remote, textBytesMax)
	r.Node, r.Request, r.Action = clip(r.Node, textBytesMax), clip(r.Request, textBytesMax), clip(r.Action, textBytesMax)
	r.Target, r.Result = clip(r.Target, targetBytesMax), clip(r.Result, textBytesMax)
	return r
}

func clip[T ~string](s T, most int) T {
	return T(strings.ToValidUTF8(string(s[:min(len(s), most)]), ""))
}

// Audit appends a record to the audit log. If the Audit wraps another command, that command and the record are applied
// atomically in one Raft log entry. The audit log is not part of the placement map.
type Audit struct {
	Record  Record
	Command []byte // an encoded command of this package, other than Audit or Bootstrap
}

// Audited returns an [Audit] command that applies the command c and appends the record r to the audit log.
func Audited(r Record, c fsm.Command) Audit {
	return Audit{Record: r.Clipped(), Command: fsm.Encode(nil, c)}
}

// Tag implements [fsm.Command].
func (Audit) Tag() fsm.Tag { return fsm.TagAudit }

// AppendBody implements [fsm.Command].
func (c Audit) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *Audit) Walk(f *fsm.Codec) {
	fsm.One(f, 1, &c.Record)
	fsm.Bytes(f, 2, &c.Command)
}

// Auditable reports whether an [Audit] may wrap a command. The command must not require a higher feature level than Audit itself, so that
// every node that can decode the entry can also apply it.
func Auditable(tag fsm.Tag) bool {
	return tag != fsm.TagAudit && tag != fsm.TagBootstrap && fsm.LevelOf(tag) <= fsm.LevelOf(fsm.TagAudit)
}

// inner decodes the wrapped command, or returns nil if there is none.
func (c Audit) inner() (fsm.Command, error) {
	if len(c.Command) == 0 {
		return nil, nil
	}
	tag, body, err := fsm.Split(c.Command)
	if err != nil || !Auditable(tag) {
		return nil, chat.E("decode meta command", chat.Invalid, "this command cannot be recorded in the audit log", nil)
	}
	return decode(tag, body)
}

// OnlyRecords reports whether an encoded command is an [Audit] without a wrapped command.
func OnlyRecords(cmd []byte) bool {
	tag, body, err := fsm.Split(cmd)
	if err != nil || tag != fsm.TagAudit {
		return false
	}
	a, err := fsm.Read[Audit](body)
	return err == nil && len(a.Command) == 0
}

func recordKey(n uint64) []byte { return binary.BigEndian.AppendUint64(key(rowAudit, ""), n) }

// eachRecord calls fn for each record whose number is greater than the parameter `after`, until fn returns false.
func eachRecord(r fsm.Reader, after uint64, newestFirst bool, fn func(*Record) bool) error {
	return r.Scan(append(recordKey(after), 0), key(rowAudit+1, ""), newestFirst, func(k, v []byte) (bool, error) {
		val, err := fsm.VerifyChecksum(k, v)
		if err != nil {
			return false, err
		}
		rec, err := fsm.Read[Record](val)
		return err == nil && fn(&rec), corrupt(err)
	})
}

func applyAudit(tx *fsm.Tx, d Audit, c cluster) (res fsm.Result, err error) {
	rec := d.Record
	if rec.ID == "" || rec.Action == "" || rec != rec.Clipped() {
		return fsm.Refuse(chat.Invalid, "the audit log record is malformed"), nil
	}
	var recent []Record // the newest first
	err = eachRecord(tx.W, 0, true, func(r *Record) bool {
		recent = append(recent, *r)
		return len(recent) < repeatsWithin
	})
	if err != nil {
		return res, err
	}
	if i := slices.IndexFunc(recent, func(r Record) bool { return r.ID == rec.ID }); i >= 0 {
		if len(d.Command) > 0 {
			res.Code = recent[i].Result
		}
		return res, nil
	}
	cmd, err := d.inner()
	if cmd != nil && err == nil {
		res, err = apply(tx, cmd, c)
		rec.Result = res.Code
	}
	// An unauthenticated peer must not be able to flood the audit log. A rejected join is therefore recorded only if
	// its token is known and the same rejection has not been recorded recently.
	again := func(r Record) bool { return r.Actor == rec.Actor && r.Result == rec.Result }
	if _, joins := cmd.(JoinNode); err != nil || joins && res.Refused() && (res.Code == chat.BadToken || slices.ContainsFunc(recent, again)) {
		return res, err
	}
	rec.N, rec.TimeMS = 1, tx.TimeMS
	if len(recent) > 0 {
		rec.N, rec.TimeMS = recent[0].N+1, max(tx.TimeMS, tx.Past(recent[0].TimeMS))
	}
	if rec.N > RecordsMax {
		if err := tx.W.Delete(recordKey(rec.N - RecordsMax)); err != nil {
			return res, err
		}
	}
	return res, set(tx.W, recordKey(rec.N), fsm.Write(nil, rec))
}
