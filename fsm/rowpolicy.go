package fsm

import (
	"fmt"
	"slices"
)

// RowKind describes one kind of row, and what an export, the erasure of a user and a restore do with it. [RowKinds] lists all of them.
type RowKind struct {
	Area byte
	kind
}

type kind struct {
	Kind    byte // the byte that identifies the kind within the area; 0 if the area has only one kind
	Level   Level
	Subject Subject

	Export, Erasure, Restore Policy
}

type kinds []kind

// letter is a kind in [AreaGroup], where each kind has its own slot rule.
type letter struct {
	rule slotRule
	kind
}

// RowKinds lists the kinds of rows that rowkinds.go declares.
var RowKinds []RowKind

// area declares a key area.
func area(id byte, rule slotRule, list kinds) byte {
	if len(list) == 0 || slices.ContainsFunc(RowKinds, func(k RowKind) bool { return k.Area == id }) {
		panic(fmt.Sprintf("fsm: the key area %#02x is declared twice, or has no kind of row", id))
	}
	areas[id] = rule
	for _, k := range list {
		RowKinds = append(RowKinds, RowKind{id, k})
	}
	return id
}

func lettered(id byte, list []letter) byte {
	var all kinds
	for _, l := range list {
		letters[l.Kind], all = l.rule, append(all, l.kind)
	}
	return area(id, slotRule{}, all)
}

// Subject tells where to find the user whom a row describes.
type Subject uint8

// The subjects of rows.
const (
	Nobody      Subject = 1 + iota // the row is not about a user, so it needs no policies for export and erasure
	UserInPlace                    // the key begins with the hash of the user ID
	UserInKey                      // the user ID is elsewhere in the key
	UserInValue                    // the value names the user, or refers to a row that does
)

// Stage is a part of the code that has handlers for kinds of rows.
type Stage uint8

// The stages.
const (
	StageExport      Stage = 1 + iota // package export
	StageDeleteUser                   // the command DeleteUser in fsm/user; never move a kind of a released level into or out of it
	StageDeletionJob                  // the job in service/account that follows DeleteUser
	StageErasureJob                   // the job in service/erasure that follows EraseAccount
	StageRestore                      // service/backup, which repeats what was deleted or revoked after the restore point
)

// Policy either names the handler that processes a kind of row, or gives the reason why none does.
type Policy struct {
	Stage   Stage
	Handler string
	Reason  string
}

func exported(handler string) Policy { return Policy{Stage: StageExport, Handler: handler} }
func deleted(handler string) Policy  { return Policy{Stage: StageDeleteUser, Handler: handler} }
func cleaned(handler string) Policy  { return Policy{Stage: StageDeletionJob, Handler: handler} }
func erased(handler string) Policy   { return Policy{Stage: StageErasureJob, Handler: handler} }
func repeated(handler string) Policy { return Policy{Stage: StageRestore, Handler: handler} }
func exempt(reason string) Policy    { return Policy{Reason: reason} }

// MustHandlers returns the handlers of a stage in the order in which [RowKinds] first names them. It panics unless the names match exactly.
// Call it to initialize a package variable, so that every test of the package detects a mismatch.
func MustHandlers[F any](stage Stage, byName map[string]F) (handlers []F) {
	var names []string
	for _, k := range RowKinds {
		for _, p := range []Policy{k.Export, k.Erasure, k.Restore} {
			if p.Stage != stage || slices.Contains(names, p.Handler) {
				continue
			}
			handler, ok := byName[p.Handler]
			if !ok {
				panic(fmt.Sprintf("fsm: stage %d lacks the handler %q, which RowKinds names", stage, p.Handler))
			}
			names, handlers = append(names, p.Handler), append(handlers, handler)
		}
	}
	if len(names) != len(byName) {
		panic(fmt.Sprintf("fsm: stage %d has a handler that RowKinds does not name: it names only %q", stage, names))
	}
	return handlers
}
