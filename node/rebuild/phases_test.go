package rebuild

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// record is a line in the recording of one command on nodes of release 0.8.0. The first line has the spec. Each of the others has an event for
// the operator, or a request of the coordinator with the node's reply.
type record struct {
	Spec    *Spec           `json:",omitempty"`
	Event   string          `json:",omitempty"` // see [normalize]
	Node    string          `json:",omitempty"`
	Request string          `json:",omitempty"` // likewise
	Reply   json.RawMessage `json:",omitempty"`
}

var (
	randomValue = regexp.MustCompile(`("Session":"|"token":")[0-9a-f]+`)
	clusterID   = regexp.MustCompile(`(c-[0-9a-f]{6})[0-9a-f]{10}-r`) // begins with the fingerprint
	placementIn = regexp.MustCompile(`"placement":"([^"]+)"`)
	longList    = regexp.MustCompile(`\[[0-9,]{100,}\]`)
)

// normalize removes the random parts of a message, and replaces the placement map and long lists with hashes.
func normalize(message []byte) string {
	hash := func(b []byte) []byte { return fmt.Appendf(nil, "#%.8x", sha256.Sum256(b)) }
	message = placementIn.ReplaceAllFunc(message, func(field []byte) []byte {
		m, _ := base64.StdEncoding.AppendDecode(nil, placementIn.FindSubmatch(field)[1]) // an error changes the hash
		return hash(clusterID.ReplaceAll(m, []byte("$1")))
	})
	message = bytes.ReplaceAll(message, []byte(`"admin":"`+lostAdmin+`",`), nil) // the release let the next user become the administrator
	message = randomValue.ReplaceAll(message, []byte("$1"))
	message = clusterID.ReplaceAll(message, []byte("$1"))
	return strings.ReplaceAll(string(longList.ReplaceAllFunc(message, hash)), `"`, "'")
}

// playback stands in for the nodes of a recording.
type playback struct {
	t       *testing.T
	serving sync.WaitGroup

	mu      sync.Mutex // guards pending
	pending []record   // the requests that have not arrived yet
}

func (p *playback) dial(_ context.Context, node string) (net.Conn, error) {
	near, far := net.Pipe()
	p.serving.Go(func() {
		defer far.Close()
		for payload := new(bytes.Buffer); ; {
			if _, err := readFrame(far, payload); err != nil {
				return
			}
			reply := p.replyTo(node, normalize(payload.Bytes()))
			if reply == nil || writeFrame(far, frameJSON, reply) != nil {
				return
			}
		}
	})
	return near, nil
}

func (p *playback) replyTo(node, request string) []byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	at := slices.IndexFunc(p.pending, func(r record) bool { return r.Node == node && r.Request == request })
	if at < 0 {
		p.t.Errorf("the release did not send this request to %s: %s", node, request)
		return nil
	}
	reply := p.pending[at].Reply
	p.pending = slices.Delete(p.pending, at, at+1)
	return reply
}

// TestPhases has the coordinator run commands against recorded nodes of release 0.8.0. It must run the expected phases, and send exactly the
// requests and events that the release's coordinator sent. Any other step would be missing from the journals that the release has written.
func TestPhases(t *testing.T) {
	t.Parallel()
	for recording, want := range map[string]string{
		"dry-run": "check plan",
		"restore": "check plan begin load assemble reconcile attachments replicate commit",
		"resumed": "check plan begin load assemble reconcile attachments replicate commit",
		"regrouped-earlier": "check plan begin survey assemble reconcile repeat-deletions update-accounts reconcile-again " +
			"attachments replicate commit",
		"recovery":         "check examine plan begin load assemble reconcile attachments replicate commit",
		"resumed-recovery": "check plan begin load assemble reconcile attachments replicate commit",
		"lost-group":       "check examine plan begin load assemble find-orphans reserve-names reconcile attachments replicate commit",
	} {
		t.Run(recording, func(t *testing.T) {
			t.Parallel()
			records, nodes := released[record](t, recording), &playback{t: t}
			var events, wantEvents []string
			for _, r := range records[1:] {
				if r.Event != "" {
					wantEvents = append(wantEvents, r.Event)
				} else {
					nodes.pending = append(nodes.pending, r)
				}
			}
			var log bytes.Buffer
			p := &Participant{
				Options:  Options{Logger: slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelDebug}))},
				Replicas: 3, Dial: nodes.dial, HasData: func(context.Context, string) bool { return false },
			}
			p.Run(t.Context(), records[0].Spec, func(e *Event) error {
				text, err := json.Marshal(e)
				if e.Progress == "" { // those depend on the time
					events = append(events, normalize(text))
				}
				return err
			})
			nodes.serving.Wait()

			var ran []string
			for _, match := range regexp.MustCompile(`phase=(\S+)`).FindAllStringSubmatch(log.String(), -1) {
				ran = append(ran, match[1])
			}
			if got := strings.Join(ran, " "); got != want {
				t.Errorf("the phases are %q, want %q", got, want)
			}
			if diff := cmp.Diff(wantEvents, events); diff != "" {
				t.Errorf("the events differ (-want +got):\n%s", diff)
			}
			if len(nodes.pending) > 0 {
				first := nodes.pending[0]
				t.Errorf("%d requests are missing, first this one to %s: %s", len(nodes.pending), first.Node, first.Request)
			}
		})
	}
}
