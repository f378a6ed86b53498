package admin

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
)

// BackupLogPath is the prefix of the endpoint from which continuous backups read the log of a Raft group.
const BackupLogPath = BackupPath + "/log"

// logReadsMax limits the number of log segments that a node holds in memory for backups at the same time.
const logReadsMax = 8

// BackupLogURL returns the path and query that request a log segment from the given cluster.
func BackupLogURL(cluster string, ask tail.Ask) string {
	path := fmt.Sprintf("%s/%d?cluster=%s&after=%d&term=%d&bytes=%d", BackupLogPath, ask.Group, url.QueryEscape(cluster), ask.After, ask.Term, ask.Bytes)
	if ask.TermNS != nil {
		path += fmt.Sprintf("&term_ns=%d", *ask.TermNS)
	}
	return path
}

func parseAsk(u *url.URL) (ask tail.Ask, err error) {
	number := func(text string, most uint64) uint64 {
		n, bad := strconv.ParseUint(text, 10, 64)
		if bad != nil || n > most {
			err = chat.E("backup", chat.Invalid,
				"invalid request: the URL must be "+BackupLogPath+"/GROUP?after=INDEX&term=TERM&bytes=N; use chatnode backup to call this endpoint", bad)
		}
		return n
	}
	query := u.Query()
	ask.Group = shard.GroupID(number(strings.TrimPrefix(u.Path, BackupLogPath+"/"), shard.GroupsMax))
	ask.After, ask.Term = number(query.Get("after"), 1<<63), number(query.Get("term"), 1<<63)
	ask.Bytes = int(number(query.Get("bytes"), tail.AskBytesMax))
	if query.Has("term_ns") {
		ask.TermNS = new(int64(number(query.Get("term_ns"), 1<<63-1)))
	}
	return ask, err
}

// backupLog responds with a [tail.Segment] of a Raft group's log.
func (a *admin) backupLog(w http.ResponseWriter, r *http.Request) error {
	ask, err := parseAsk(r.URL)
	if err != nil {
		return err
	}
	if _, err := a.backedUp(r.URL.Query().Get("cluster")); err != nil {
		return err
	}
	stream, err := newResponseStream(w, "backup", "application/octet-stream")
	if err != nil {
		return err
	}
	select {
	case a.Archives.reads <- struct{}{}:
		defer func() { <-a.Archives.reads }()
	default:
		return chat.E("backup", chat.Busy, "too many backups are reading Raft logs from this node: try again later", nil)
	}
	segment, err := a.Archives.collect(r.Context(), ask)
	_ = stream.extendDeadline() // if this fails, so does the write
	if err != nil {
		return err
	}
	w.Header().Set("Content-Length", strconv.Itoa(len(segment)))
	_, _ = stream.Write(segment) // fails only when the client is gone
	return nil
}

// logCall is a request to a replica for a segment of its Raft log. The segment extends at least to the log index in the
// field Position, unless the size limit is reached first.
type logCall struct {
	tail.Ask
	Position uint64 `json:"position"`
}

// collect fetches a segment of a Raft log from any replica that still has the segment. It returns [chat.Expired] if the
// replicas have truncated that part of the log.
func (a *Archives) collect(ctx context.Context, ask tail.Ask) ([]byte, error) {
	c := a.copies
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(c.ctx, cancel)()
	sources, position, err := c.locate(ctx, ask.Group)
	if err != nil {
		return nil, err
	}
	if position == ask.After && (ask.TermNS == nil || c.Router.Level() < fsm.Level6) { // older nodes keep no history to compare
		return (&tail.Segment{Group: ask.Group, After: ask.After, Last: ask.After, Term: ask.Term, Current: true}).Encode(), nil
	}
	if position <= ask.After || ask.Bytes == 0 { // there are no entries to read, and the leader need not catch up first
		leader, _ := c.Router.FindLeader(ctx, ask.Group)
		if i := slices.Index(sources, leader); i > 0 {
			sources[0], sources[i] = leader, sources[0]
		}
	}
	call := logCall{ask, position}
	var cut error
	err = errNoReplica(ask.Group)
	for _, id := range sources {
		var segment []byte
		if id == c.Self {
			segment, err = a.readLog(ctx, call)
		} else {
			var from bytes.Buffer
			err = c.whileUp(ctx, id, &from, func(ctx context.Context, to io.Writer) error { return c.Pool.Log(ctx, id, call, to) })
			segment = from.Bytes()
		}
		switch code := chat.CodeOf(err); {
		case err == nil, code == chat.Conflict:
			return segment, err
		case ctx.Err() != nil:
			return nil, errCopyStops
		case code == chat.Expired:
			cut = err
		}
	}
	if cut != nil {
		return nil, cut
	}
	return nil, err
}

func (a *Archives) readLog(ctx context.Context, call logCall) ([]byte, error) {
	if call.Group == shard.Meta { // the meta group contains secrets
		return nil, chat.E("read log", chat.NotFound, "the meta group (Raft group 0) contains secrets and cannot be backed up", nil)
	}
	ctx, cancel := context.WithTimeout(ctx, copyWait)
	defer cancel()
	host := a.copies.Host
	if call.Position < call.After && host.EndsBefore(ctx, call.Group, call.After) {
		return nil, raftgroup.ErrForked
	}
	// Also wait until the replica has applied the index call.After. Otherwise a backup that is ahead of the cluster would be told that the
	// backup is up to date.
	if err := host.WaitApplied(ctx, call.Group, max(call.Position, call.After)); err != nil {
		return nil, err
	}
	s := tail.Segment{Group: call.Group, After: call.After}
	room := min(call.Bytes, tail.AskBytesMax)
	visit := func(at raftgroup.Mark, batch []byte) bool {
		s.Entries = append(s.Entries, tail.Entry{Index: at.Index, Term: at.Term, Batch: batch})
		room -= len(batch)
		return room > 0
	}
	after := raftgroup.Mark{Index: call.After, Term: call.Term}
	if call.TermNS != nil {
		after.TermNS = *call.TermNS
		if room == 0 {
			visit = nil
		}
	}
	last, all, err := host.ReadLog(call.Group, after, visit)
	if err != nil {
		return nil, err
	}
	s.Last, s.Term, s.Current = last.Index, last.Term, all || last.Index >= call.Position
	if call.TermNS != nil {
		s.TermNS = last.TermNS
	}
	return s.Encode(), nil
}

// ServeLog implements [peer.Archives].
func (a *Archives) ServeLog(ctx context.Context, request []byte, to io.Writer) error {
	var call logCall
	if err := json.Unmarshal(request, &call); err != nil {
		return chat.E("read log", chat.Invalid, "malformed request to read a Raft log", err)
	}
	segment, err := a.readLog(ctx, call)
	for piece := range slices.Chunk(segment, copyChunk) {
		if _, err := to.Write(piece); err != nil {
			return err
		}
	}
	return err
}
