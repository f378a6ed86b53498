package rebuild

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// TestHistoryWarnings compares a backup of cluster c-1 with each kind of abandoned data.
func TestHistoryWarnings(t *testing.T) {
	t.Parallel()
	until := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	soon, late := until.Add(time.Second), until.Add(24*time.Hour)
	for name, tt := range map[string]struct {
		at        time.Time
		abandoned map[string]time.Time
		want      []string // a part of each warning
	}{
		"empty nodes":                   {},
		"a current backup":              {abandoned: map[string]time.Time{"c-1": soon}},
		"an old backup":                 {abandoned: map[string]time.Time{"c-1": late}, want: []string{"24h0m0s later"}},
		"an earlier time":               {at: until, abandoned: map[string]time.Time{"c-1": late}},
		"a predecessor":                 {abandoned: map[string]time.Time{"c-2-r": late}, want: []string{"c-1 and ends at 2027-01-01"}},
		"a predecessor's earlier state": {at: until, abandoned: map[string]time.Time{"c-2-r": late}, want: []string{"last written at 2027-01-02"}},
		"two clusters":                  {abandoned: map[string]time.Time{"c-1": soon, "c-2-r": late}, want: []string{"c-1, c-2-r", "another cluster, c-2-r"}},
	} {
		got := historyWarnings(&Origin{Cluster: "c-1", Until: until}, tt.at, tt.abandoned)
		if len(got) != len(tt.want) {
			t.Fatalf("%s: got %q, want %q", name, got, tt.want)
		}
		for i, want := range tt.want {
			if !strings.Contains(got[i], want) {
				t.Errorf("%s: got %q, want %q in it", name, got[i], want)
			}
		}
	}
}

// TestEmptiedDisks restores onto an empty node whose cluster.abandon names a later cluster than the backup's.
func TestEmptiedDisks(t *testing.T) {
	c := newTea(t)
	c.increment()
	w := &waiting{t: t, dirs: map[string]string{"a:1": t.TempDir()}, capacity: 1 << 30, abandon: "c-later-r/2"}
	last, _ := w.run(Spec{Dest: c.place.String(), DryRun: true})
	if got := strings.Join(last.Outcome.Warnings, "\n"); !strings.Contains(got, "another cluster, c-later-r: nothing") {
		t.Errorf("the warnings are %q", got)
	}
	w.wantFailure(Spec{Dest: c.place.String()}, chat.Conflict, "add --accept-loss")
	if last, _ = w.run(Spec{Dest: c.place.String(), Consent: Consent{AcceptLoss: true}}); last.Outcome == nil {
		t.Errorf("with consent, the restore ends with %+v", last.Failure)
	}
}

// TestNestedDestination restores onto empty nodes from a destination that has the backups of a later cluster in a subdirectory.
func TestNestedDestination(t *testing.T) {
	c := newTea(t)
	c.increment()
	nested := filepath.Join(c.place.String(), "after-the-restore")
	check(t, os.Mkdir(nested, 0o700))
	check(t, os.WriteFile(filepath.Join(nested, "chatnode-backup.json"), []byte(`{"format":1,"cluster":"c-later-r"}`), 0o600))
	w := &waiting{t: t, dirs: map[string]string{"a:1": t.TempDir()}, capacity: 1 << 30}
	last, _ := w.run(Spec{Dest: c.place.String(), DryRun: true})
	if got := strings.Join(last.Outcome.Warnings, "\n"); !strings.Contains(got, nested) || !strings.Contains(got, "c-later-r") {
		t.Errorf("the warnings are %q", got)
	}
}
