package admin

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"runtime/pprof"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/expfmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/ops/redact"
	"github.com/chatnode/chatnode/shard"
)

// DebugPath is the endpoint that returns one file of a debug bundle.
const DebugPath = "/v1/admin/debug"

// ProfileMax is the maximum duration of a CPU profile.
const ProfileMax = 15 * time.Second

// DebugParts returns the file names in a debug bundle. The profiles contain only counts and function names, not memory
// contents.
func DebugParts() []string {
	return []string{"settings.json", "metrics.txt", "events.json", "goroutine.pprof", "heap.pprof", "cpu.pprof"}
}

// DebugAnswer contains one file of a debug bundle.
type DebugAnswer struct {
	Content []byte `json:"content"`
}

// recallDebug is the prefix of the argument `kind` that makes [History.Recall] return a file of a debug bundle. With
// this prefix, the numeric argument of Recall is the profile duration in seconds.
const recallDebug = "debug "

func (a *admin) debug(r *http.Request) (any, error) {
	part, node := r.URL.Query().Get("part"), shard.NodeID(r.URL.Query().Get("node"))
	seconds, err := number(r, "seconds", 0)
	if err != nil {
		return nil, err
	}
	if !slices.Contains(DebugParts(), part) || seconds > int64(ProfileMax/time.Second) {
		return nil, chat.E("debug", chat.Invalid, fmt.Sprintf("the requested file of the debug bundle must be one of %s, "+
			"and a profile may last at most %v", strings.Join(DebugParts(), ", "), ProfileMax), nil)
	}
	if node == "" || node == a.Self {
		return a.Past.debug(r.Context(), part, seconds)
	}
	ctx, cancel := context.WithTimeout(r.Context(), time.Duration(seconds)*time.Second+2*askTimeout)
	defer cancel()
	b, err := a.Recall(ctx, node, recallDebug+part, seconds)
	if code := chat.CodeOf(err); err != nil && code != chat.UnknownType && code != chat.Conflict {
		return nil, a.errNoDebug(node, err)
	}
	return json.RawMessage(b), err
}

// errNoDebug explains why a node did not respond. Only a node of the cluster is worth a retry.
func (a *admin) errNoDebug(node shard.NodeID, cause error) error {
	m, err := a.known("debug")
	if err != nil {
		return err
	}
	if _, ok := m.Node(node); !ok {
		return chat.E("debug", chat.NotFound, fmt.Sprintf("the cluster has no node %.64q: chatnode status lists the nodes", node), cause)
	}
	return chat.E("debug", chat.Unavailable, fmt.Sprintf("node %s is unreachable", node), cause)
}

func (p History) debug(ctx context.Context, part string, seconds int64) (DebugAnswer, error) {
	var out bytes.Buffer
	var err error
	switch part {
	case "settings.json":
		err = writeIndented(&out, p.Settings())
	case "events.json":
		err = writeIndented(&out, withoutURLs(p.Events.Since(time.Time{})))
	case "metrics.txt":
		err = p.Samples.writeMetrics(&out)
	case "goroutine.pprof", "heap.pprof":
		err = pprof.Lookup(strings.TrimSuffix(part, ".pprof")).WriteTo(&out, 0)
	case "cpu.pprof":
		if err := pprof.StartCPUProfile(&out); err != nil {
			return DebugAnswer{}, chat.E("debug", chat.Conflict, "another CPU profile of this process is in progress: try again later", err)
		}
		mono.Sleep(ctx, min(time.Duration(seconds)*time.Second, ProfileMax))
		pprof.StopCPUProfile()
	default:
		err = chat.E("debug", chat.UnknownType, "this node's version does not support the requested file of the debug bundle", nil)
	}
	return DebugAnswer{out.Bytes()}, err
}

func writeIndented(out *bytes.Buffer, v any) error {
	e := json.NewEncoder(out)
	e.SetIndent("", "  ")
	return e.Encode(v)
}

func (s *Samples) writeMetrics(out *bytes.Buffer) error {
	families, err := s.metrics.Gather()
	for _, f := range families {
		_, _ = expfmt.MetricFamilyToText(out, f) // writing to a buffer cannot fail
	}
	return err
}

func withoutURLs(events []Event) []Event {
	for i := range events {
		facts := make([][]string, len(events[i].Facts)) // copy, because the ring buffer shares the originals
		for j, f := range events[i].Facts {
			facts[j] = []string{f[0], redact.ToHosts(f[1])}
		}
		events[i].Facts = facts
	}
	return events
}
