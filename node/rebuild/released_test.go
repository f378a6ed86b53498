package rebuild

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
)

// Release 0.8.0 has produced the expected values in this file and in testdata/0.8.0. Never edit them: its nodes must work together with this
// version's, and a restore that it has begun must resume.

// released decodes a file that has one JSON value on each line.
func released[T any](t *testing.T, name string) (all []T) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", "0.8.0", name+".jsonl"))
	check(t, err)
	for line := range bytes.Lines(text) {
		var v T
		check(t, json.Unmarshal(line, &v))
		all = append(all, v)
	}
	if len(all) == 0 {
		t.Fatal(name, "is empty")
	}
	return all
}

// TestReleasedEncodings decodes and encodes what nodes exchange, store or show. Each file has three values: one with its fields set at every
// depth, one with the same structure but zero values in the innermost fields, and the zero value itself.
func TestReleasedEncodings(t *testing.T) {
	t.Parallel()
	for name, fresh := range map[string]func() any{
		"spec": func() any { return new(Spec) }, "event": func() any { return new(Event) }, "journal": func() any { return new(journal) },
		"request": func() any { return new(Request) }, "reply": func() any { return new(Reply) },
	} {
		for _, want := range released[json.RawMessage](t, name) {
			v := fresh()
			check(t, json.Unmarshal(want, v))
			got, err := json.Marshal(v)
			check(t, err)
			if diff := cmp.Diff(string(want), string(got)); diff != "" {
				t.Errorf("the encoding of a %s has changed (-want +got):\n%s", name, diff)
			}
		}
	}
}

// TestReleasedSteps encodes each kind of step, and computes the key under which a journal has its result.
func TestReleasedSteps(t *testing.T) {
	t.Parallel()
	old, slots := &OldReplica{Chosen: 1, Shared: 2, Last: 3, Unlinked: 4}, shard.SlotSet{5}
	steps := []step{
		loadStep{}, loadStep{old}, surveyStep{},
		assembleStep{old, &Assembly{Pieces: []SlotCopy{{Holder: Holder{Group: 6, Until: 7}, Age: 8, Slots: slots}}, Level: 3}},
		orphansStep{&slots}, reconcileStep{&Layout{Slots: []shard.GroupID{1, 2}, Nodes: []int{0, 1}}},
		patchStep{[]Row{{Key: []byte("set"), Value: []byte{}}, {Key: []byte("deleted")}}},
		deletionsStep{&backup.Repetition{Slots: slots, Ages: map[shard.Slot]uint64{9: 10}, From: []shard.GroupID{11}}},
		routedStep{[]backup.RoutedCommand{{Slot: 12, Command: []byte("command"), Revokes: "a link", Last: true}}},
		filesStep{}, filesStep{FileOptions{LeaveInBucket: true}}, copyStep{0}, adoptStep{[]shard.NodeID{"n1", "n2"}},
	}
	want := released[struct {
		Key  string
		Step json.RawMessage
	}](t, "steps")
	keys, err := journalKeys(newRunRequest(1, steps).Steps)
	check(t, err)
	if len(want) != len(keys) {
		t.Fatalf("there are %d keys, want %d", len(keys), len(want))
	}
	for i, s := range steps {
		got, err := json.Marshal(s.encode())
		check(t, err)
		if !bytes.Equal(got, want[i].Step) || keys[i] != want[i].Key {
			t.Errorf("%T is %s with the key %s, want %s with %s", s, got, keys[i], want[i].Step, want[i].Key)
		}
		var encoded stepJSON
		check(t, json.Unmarshal(want[i].Step, &encoded))
		if decoded, err := encoded.decode(); err != nil || !reflect.DeepEqual(decoded, s) {
			t.Errorf("%s is decoded as %#v, %v, want %#v", want[i].Step, decoded, err, s)
		}
	}
	if _, err := new(stepJSON).decode(); !errors.Is(err, errUnknownRequest) {
		t.Errorf("an unknown kind of step gives the error %v", err)
	}
	if got := journalName(12); got != "group-12.json" {
		t.Errorf("the journal's name is %s", got)
	}
}

// TestReleasedFingerprints changes one option at a time. A saved plan is resumed only if its fingerprint is that of the command.
func TestReleasedFingerprints(t *testing.T) {
	t.Parallel()
	var got []string
	for _, spec := range []Spec{
		{}, {Dest: "s3://bucket/chat"}, {At: time.UnixMilli(1_800_000_000_123)}, {UndoDeletions: true}, {LeaveInBucket: true}, {Groups: 7},
		{Recover: true}, {RolledBack: true}, {Prefer: []shard.NodeID{"n2", "n1"}},
		{Consent: Consent{AcceptLoss: true, NoProbe: true}, Peers: []string{"a:1"}, StartOver: true, DryRun: true},
	} {
		got = append(got, spec.Fingerprint())
	}
	if want := released[string](t, "fingerprints"); !slices.Equal(got, want) {
		t.Errorf("the fingerprints are %q, want %q", got, want)
	}
}

// TestReleasedTitles enters each phase, and looks at the progress that the operator sees.
func TestReleasedTitles(t *testing.T) {
	t.Parallel()
	var p progress
	var got []string
	for i := range phases {
		p.enter(&phases[i])
		got = append(got, p.event().Progress)
	}
	want := []string{
		"checking the nodes", "examining the replicas of the old cluster", "loading Raft groups", "reading the old Raft groups", "assembling Raft groups",
		"finding users whose accounts are lost", "updating accounts", "repairing references between Raft groups", "repeating later deletions",
		"updating accounts", "repairing references between Raft groups", "restoring attachments", "building replicas",
	}
	if diff := cmp.Diff(want, slices.Compact(got)); diff != "" {
		t.Errorf("the titles have changed (-want +got):\n%s", diff)
	}
}
