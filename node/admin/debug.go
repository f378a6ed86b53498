package admin

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"runtime/pprof"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/expfmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// DebugPath gives one part of what a process can say of itself, for a bug report.
const DebugPath = "/v1/admin/debug"

// ProfileMax is the longest profile of the processor.
const ProfileMax = 15 * time.Second

// DebugParts names the parts as their files in a bundle. Profiles have counts and names of functions, and nothing of the
// memory's content.
func DebugParts() []string {
	return []string{"settings.json", "metrics.txt", "events.json", "goroutine.pprof", "heap.pprof", "cpu.pprof"}
}

// DebugAnswer has one part.
type DebugAnswer struct {
	Content []byte `json:"content"`
}

// recallDebug, before the name of a part, is a kind of [History.Recall]. Its argument is the seconds of a profile.
const recallDebug = "debug "

func (a *admin) debug(r *http.Request) (any, error) {
	part, node := r.URL.Query().Get("part"), shard.NodeID(r.URL.Query().Get("node"))
	seconds, err := number(r, "seconds", 0)
	if err != nil {
		return nil, err
	}
	if !slices.Contains(DebugParts(), part) || seconds > int64(ProfileMax/time.Second) {
		return nil, chat.E("debug", chat.Invalid, fmt.Sprintf("the debug part must be one of %s, "+
			"and a profile may last at most %v", strings.Join(DebugParts(), ", "), ProfileMax), nil)
	}
	if node == "" || node == a.Self {
		return a.Past.debug(r.Context(), part, seconds)
	}
	ctx, cancel := context.WithTimeout(r.Context(), time.Duration(seconds)*time.Second+2*askTimeout)
	defer cancel()
	b, err := a.Recall(ctx, node, recallDebug+part, seconds)
	if code := chat.CodeOf(err); err != nil && code != chat.UnknownType && code != chat.Conflict {
		err = chat.E("debug", chat.Unavailable, fmt.Sprintf("node %s is unreachable", node), err)
	}
	return json.RawMessage(b), err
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
		err = chat.E("debug", chat.UnknownType, "this node's version does not support the requested debug part", nil)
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
		_, _ = expfmt.MetricFamilyToText(out, f) // a buffer takes all
	}
	return err
}

var urlPattern = regexp.MustCompile(`(?i)\b([a-z][a-z0-9+]*://)(?:\S*@)?([^\s/?#"]*)[^\s"]*`)

// CutURLs leaves the scheme and the host of each URL in a text. The rest may be a password, or a hook's secret address.
func CutURLs(text string) string { return urlPattern.ReplaceAllString(text, "$1$2") }

func withoutURLs(events []Event) []Event {
	for i := range events {
		facts := make([][]string, len(events[i].Facts)) // the ring shares the old ones
		for j, f := range events[i].Facts {
			facts[j] = []string{f[0], CutURLs(f[1])}
		}
		events[i].Facts = facts
	}
	return events
}
