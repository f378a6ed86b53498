package arch

import (
	"go/ast"
	"regexp"
	"strconv"
	"testing"

	"github.com/chatnode/chatnode/fsm"
)

// knowOldLevels is the code that works on a cluster or on data below the served level (ADR 0143).
var knowOldLevels = []string{
	"fsm", "shard/raftgroup", "shard/store", "shard/router/router.go",
	"service/backup", "node/rebuild", "node/admin/backuplog.go", "node/admin/backuptables.go",
}

var levelName = regexp.MustCompile(`^Level\d+$`)

// TestOnlyStorageNamesOldLevels finds checks for a feature level that every cluster has before it serves users.
func TestOnlyStorageNamesOldLevels(t *testing.T) {
	for _, s := range sources(t) {
		if s.test || anyWithin(s.path, knowOldLevels) {
			continue
		}
		for n := range ast.Preorder(s.ast) {
			name, ok := n.(*ast.SelectorExpr)
			if !ok || !levelName.MatchString(name.Sel.Name) {
				continue
			}
			if level, _ := strconv.Atoi(name.Sel.Name[len("Level"):]); fsm.Level(level) <= fsm.LevelServed {
				t.Errorf("%s:%d names feature level %d, which is always in use when users are served: delete the check", s.path, s.line(n.Pos()), level)
			}
		}
	}
}
