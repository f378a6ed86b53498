package admin

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/internal/net/jsonbody"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// auditTimeout is how long an action waits for its audit record. The action proceeds after a timeout, because operators
// need to drain nodes and transfer leadership most when the meta group is unhealthy.
const auditTimeout = 2 * time.Second

// auditLine is the log message under which audit records are copied to the server log.
const auditLine = "audit"

// recording specifies when an action is written to the audit log.
type recording int

const (
	recordNever  recording = iota
	recordBefore           // before the action is performed
	recordWithin           // in the same Raft log entry as the change, by [admin.propose]
)

// recordingOf returns when a request is written to the audit log. A request is audited if it changes something, or if
// it reads all messages of a Raft group, conversation or user.
func recordingOf(method, action string) recording {
	if strings.HasPrefix(action, "import/") { // [admin.importBatch] and [admin.importLog] write one record per conversation
		return recordNever
	}
	group, isBackup := strings.CutPrefix(action, "backup/")
	switch {
	case method == http.MethodGet || method == http.MethodHead:
		if isBackup && strings.Trim(group, "0123456789") == "" || strings.HasPrefix(action, "export") {
			return recordBefore
		}
		return recordNever
	case action == "backup/progress": // a continuous backup sends this every few seconds
		return recordNever
	case action == "remove", strings.HasPrefix(action, "join-token"), strings.HasPrefix(action, "certs/"), strings.HasPrefix(action, "groups/"):
		return recordWithin
	}
	return recordBefore
}

type recordKey struct{}

// audited serves an operator's request and records it in the audit log.
func (a *admin) audited(w http.ResponseWriter, r *http.Request, who chat.UserID, next endpoint) error {
	rec := meta.Record{
		Actor: string(who), Remote: ratelimit.Host(r), Node: a.Self, Request: w.Header().Get("X-Request-Id"), Action: strings.TrimPrefix(r.URL.Path, "/v1/admin/"),
	}
	when := recordingOf(r.Method, rec.Action)
	if when != recordNever {
		rec.Target = a.targetOf(r)
	}
	if r.Method == http.MethodPut || r.Method == http.MethodDelete { // one path has both
		rec.Action += "/" + strings.ToLower(r.Method)
	}
	r = r.WithContext(context.WithValue(r.Context(), recordKey{}, rec))
	if when != recordBefore {
		return next(w, r)
	}
	a.record(r.Context(), rec)
	err := next(w, r)
	if err != nil {
		rec.Result = wire.ProblemOf(err).Code
		a.record(r.Context(), rec)
	}
	return err
}

// recordOf returns the audit record of a request that has passed [admin.guard].
func recordOf(r *http.Request) meta.Record {
	rec, _ := r.Context().Value(recordKey{}).(meta.Record)
	return rec
}

// target holds the request fields that identify the object of an action. These fields never include a password or
// token. A target is decoded in the same way as the handlers decode their requests, so that an unusual spelling of a
// field name cannot evade the audit log.
type target struct {
	Node     any `json:"node,omitempty"`
	Zone     any `json:"zone,omitempty"`
	User     any `json:"user,omitempty"`
	Conv     any `json:"conv,omitempty"`
	Default  any `json:"default,omitempty"`
	Listed   any `json:"listed,omitempty"`
	Device   any `json:"device,omitempty"`
	Group    any `json:"group,omitempty"`
	To       any `json:"to,omitempty"`
	Slot     any `json:"slot,omitempty"`
	Count    any `json:"count,omitempty"`
	Level    any `json:"level,omitempty"`
	Off      any `json:"off,omitempty"`
	Admin    any `json:"admin,omitempty"`
	Roles    any `json:"roles,omitempty"`
	Disabled any `json:"disabled,omitempty"`
	Erase    any `json:"erase,omitempty"`
	ID       any `json:"id,omitempty"`
	Name     any `json:"name,omitempty"`
	Bot      any `json:"bot,omitempty"`
	Key      any `json:"key_name,omitempty"`
	Scopes   any `json:"scopes,omitempty"`
	Require  any `json:"require,omitempty"`

	DryRun      any `json:"dry_run,omitempty"`
	SkipBacklog any `json:"skip_backlog,omitempty"`
	SkipEvent   any `json:"skip_event,omitempty"`

	Handle           any `json:"handle,omitempty"`
	Add              any `json:"add,omitempty"`
	Remove           any `json:"remove,omitempty"`
	SCIMGroup        any `json:"scim_group,omitempty"`
	AnyoneCanMention any `json:"anyone_can_mention,omitempty"`
}

// targetOf extracts the object of an admin action (such as a user or a node) from the request for the audit log, and
// restores the body so that the handler can read it.
func (a *admin) targetOf(r *http.Request) string {
	var seen bytes.Buffer
	var t target
	_, _ = seen.ReadFrom(r.Body)                          // the handler gets the same error
	text, _ := jsonbody.UTF8(seen.Bytes())                // likewise
	_ = json.NewDecoder(bytes.NewReader(text)).Decode(&t) // the handler rejects a malformed body
	r.Body = struct {
		io.Reader
		io.Closer
	}{io.MultiReader(&seen, r.Body), r.Body}
	fields := map[string]any{}
	known, _ := json.Marshal(t)        // cannot fail: t was decoded from JSON
	_ = json.Unmarshal(known, &fields) // cannot fail: the input was just encoded as JSON
	for _, name := range []string{"user", "conv"} {
		if v := r.URL.Query().Get(name); v != "" && r.Method != http.MethodPost {
			fields[name] = v
		}
	}
	if strings.Contains(r.URL.Path, "/email") { // the audit log would keep an address after its user is erased
		delete(fields, "to")
	}
	if !strings.HasPrefix(r.URL.Path, EmojiPath) { // elsewhere, it could be a person's name
		delete(fields, "name")
	}
	switch accounts := a.auditedAccounts(r, fields); {
	case len(accounts) == 0, r.URL.Query().Get("second_account") == "true" && r.URL.Path == ExportPath:
	case len(accounts) == 1:
		fields["account"] = accounts[0]
	default:
		fields["account"] = accounts
	}
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if v := fields[name]; v != "" && v != false {
			parts = append(parts, fmt.Sprintf("%s=%.130s", name, fmt.Sprint(v)))
		}
	}
	return strings.Join(parts, " ")
}

// audits reports whether the cluster has an audit log. An operator also acts on a cluster that does not serve users yet.
func (a *admin) audits() bool { return a.Router.Level() >= fsm.LevelOf(fsm.TagAudit) }

// record writes an audit record as a separate Raft log entry, instead of together with a cluster change. If the write
// fails, record only logs the failure.
func (a *admin) record(ctx context.Context, rec meta.Record) {
	rec.ID = rand.Text()
	a.logRecord(rec)
	if !a.audits() {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), auditTimeout)
	defer cancel()
	res, err := a.Router.ProposeMeta(ctx, meta.Audit{Record: rec.Clipped()})
	if err == nil {
		err = res.Err("audit")
	}
	if err != nil {
		a.Logger.Warn("failed to write an audit record; the action may appear only in this server log", "action", rec.Action, "request_id", rec.Request, "err", err)
	}
}

func (a *admin) logRecord(rec meta.Record) {
	rec = rec.Clipped()
	a.Logger.Info(auditLine, "audit", true, "actor", rec.Actor, "remote", rec.Remote, "request_id", rec.Request,
		"action", rec.Action, "target", rec.Target, "result", string(rec.Result))
}

// propose commits a change and its audit record in a single entry of the meta group's log. A command that is too new for that gets its
// record afterward.
func (a *admin) propose(ctx context.Context, rec meta.Record, cmd fsm.Command) error {
	ctx, cancel := context.WithTimeout(ctx, moveTimeout)
	defer cancel()
	rec.ID = rand.Text()
	together := a.audits() && meta.Auditable(cmd.Tag())
	if together {
		cmd = meta.Audited(rec, cmd)
	}
	res, err := a.Cluster.ProposeMeta(ctx, cmd)
	if err == nil {
		err = res.Err(rec.Action)
	}
	rec.Result = chat.CodeOf(err)
	if together {
		a.logRecord(rec)
	} else {
		a.record(ctx, rec)
	}
	return err
}

// AuditPage is one page of the audit log, oldest record first.
type AuditPage struct {
	Records []meta.Record `json:"records"`
	More    bool          `json:"more"` // more records may follow the last one
}

func (a *admin) audit(r *http.Request) (any, error) {
	after, err := number(r, "after", 0)
	if err != nil {
		return nil, err
	}
	since, err := number(r, "since", 0)
	if err != nil {
		return nil, err
	}
	records, err := askMeta(r.Context(), a, meta.AuditQuery{After: uint64(after), SinceMS: since})
	return AuditPage{Records: append([]meta.Record{}, records...), More: len(records) == meta.RecordsPageMax}, err
}

// askMeta runs a query on the meta group (the Raft group that stores the cluster metadata).
func askMeta[T any](ctx context.Context, a *admin, q router.Query[T]) (answer T, err error) {
	ctx, cancel := context.WithTimeout(ctx, moveTimeout)
	defer cancel()
	return router.Ask(ctx, a.Router, q)
}

// recordedEvents converts recent audit records to events, and omits the events that are already in the argument
// `logged`. The converted events fill gaps in the nodes' in-memory logs, for example after a restart. recordedEvents
// returns nil while the meta group is unavailable.
func (a *admin) recordedEvents(ctx context.Context, after int64, logged []Event) (events []Event) {
	if _, led := a.Router.GroupLeader(shard.Meta); !led {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, auditTimeout)
	defer cancel()
	records, _ := askMeta(ctx, a, meta.AuditQuery{SinceMS: after, NewestFirst: true})
	told := make(map[string]bool)
	for i := range logged {
		told[logged[i].Request] = true
	}
	for _, rec := range records {
		if rec.Request != "" && told[rec.Request] && rec.Result == chat.OK {
			continue
		}
		e := Event{Node: string(rec.Node), N: rec.N, Time: rec.TimeMS, Level: "INFO", Text: "requested " + rec.Action, By: rec.Actor, Facts: [][]string{}}
		for field := range strings.FieldsSeq(rec.Target) {
			name, value, _ := strings.Cut(field, "=")
			e.Facts = append(e.Facts, []string{name, value})
		}
		if rec.Result != chat.OK {
			e.Text, e.Facts = "rejected "+rec.Action, append(e.Facts, []string{"reason", string(rec.Result)})
		}
		events = append(events, e)
	}
	return events
}
