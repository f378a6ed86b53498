package fsm_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/fsm"
)

// rowKind identifies a kind by its area and its kind byte.
type rowKind [2]byte

// declaredKinds finds the kinds of rows in the source code, and returns where each is declared.
func declaredKinds(t *testing.T) map[rowKind]string {
	t.Helper()
	const value = `(0x\w\w|'\w'|\d+)`
	declared := map[rowKind]string{}
	for _, in := range []struct {
		area           byte
		files, pattern string
	}{
		{fsm.AreaFeed, "conv/rows/feed.go", `\bkindHead +byte += ` + value},
		{fsm.AreaConv, "conv/*.go conv/*/*.go", `\b[kK]ind[A-Z]\w* +(?:byte +)?= ` + value},
		{fsm.AreaUser, "user/*.go", `\b[kK]ind[A-Z]\w* +(?:byte +)?= ` + value},
		{fsm.AreaRoster, "user/*.go", `\broster[A-Z]\w* +byte += ` + value},
		{fsm.AreaUserGroup, "user/*.go", `\buserGroup\w*Row +byte += ` + value},
		{fsm.AreaMeta, "meta/*.go", `\brow[A-Z]\w* +byte += ` + value},
		{fsm.AreaGroup, "*.go */*.go conv/*/*.go", `(?:AreaGroup\)?,|GroupKey\([\w.]+,|\w +=) ('[A-Z]')`},
		{fsm.AreaGroup, "rowkinds.go", `kind\{('\w'),`},
	} {
		pattern := regexp.MustCompile(in.pattern)
		for glob := range strings.FieldsSeq(in.files) {
			files, _ := filepath.Glob(glob)
			for _, file := range slices.DeleteFunc(files, func(f string) bool { return strings.HasSuffix(f, "_test.go") }) {
				text, err := os.ReadFile(file)
				if err != nil {
					t.Fatal(err)
				}
				for _, m := range pattern.FindAllStringSubmatch(string(text), -1) {
					kind, err := strconv.ParseUint(m[1], 0, 8)
					if err != nil {
						kind = uint64(m[1][1])
					}
					declared[rowKind{in.area, byte(kind)}] = file + ": " + m[0]
				}
			}
		}
	}
	return declared
}

// TestEveryRowKindHasPolicies compares the registry with the source code. [fsm.MustHandlers] checks that the handlers exist.
func TestEveryRowKindHasPolicies(t *testing.T) {
	declared, registered := declaredKinds(t), map[rowKind]bool{}
	for _, k := range fsm.RowKinds {
		id := rowKind{k.Area, k.Kind}
		if registered[id] || k.Kind != 0 && declared[id] == "" || k.Level == 0 || k.Subject == 0 {
			t.Errorf("the kind %x is registered twice, is not declared, or lacks its level or subject", id)
		}
		registered[id] = true
		decided := func(p fsm.Policy, stages ...fsm.Stage) bool {
			return p.Reason != "" || slices.Contains(stages, p.Stage)
		}
		personal := k.Subject != fsm.Nobody || k.Area == fsm.AreaUser
		if !decided(k.Restore, fsm.StageRestore) || personal != decided(k.Export, fsm.StageExport) ||
			personal != decided(k.Erasure, fsm.StageDeleteUser, fsm.StageDeletionJob, fsm.StageErasureJob) {
			t.Errorf("the kind %x lacks a policy, or has one that does not fit its column or subject", id)
		}
		if k.Erasure == fsm.WithAccount && k.Area != fsm.AreaUser {
			t.Errorf("the kind %x is not stored with the account", id)
		}
	}
	for id, where := range declared {
		if !registered[id] {
			t.Errorf("%s declares a kind of row: add it to fsm/rowkinds.go", where)
		}
	}
}

// The order follows from the initialization of package variables, which a new dependency between them could change.
func TestOrderOfHandlers(t *testing.T) {
	for stage, names := range map[fsm.Stage]string{
		fsm.StageDeleteUser:  "rows, push, sso, origin, scheduled, notice, outbox",
		fsm.StageDeletionJob: "addresses, imports, scim, memberships, restrictions",
		fsm.StageErasureJob:  "messages, reports",
		fsm.StageRestore:     "accounts, deleted users, scheduled, scim, messages, settings, invitations, incoming webhooks, members, restrictions, webhooks",
	} {
		var got []string
		want := strings.Split(names, ", ")
		for _, k := range fsm.RowKinds {
			for _, p := range []fsm.Policy{k.Erasure, k.Restore} {
				if p.Stage == stage && slices.Contains(want, p.Handler) && !slices.Contains(got, p.Handler) {
					got = append(got, p.Handler)
				}
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("stage %d runs its handlers in the order %q, want %q", stage, got, want)
		}
	}
}

func TestHandlersMustMatchTheRegistry(t *testing.T) {
	for name, handlers := range map[string]map[string]int{"missing": {"messages": 1}, "unused": {"messages": 1, "reports": 2, "other": 3}} {
		t.Run(name, func(t *testing.T) {
			defer func() {
				if recover() == nil {
					t.Error("MustHandlers accepted the handlers")
				}
			}()
			fsm.MustHandlers(fsm.StageErasureJob, handlers)
		})
	}
}
