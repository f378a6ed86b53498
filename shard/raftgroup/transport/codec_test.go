package transport

import (
	"errors"
	"testing"

	"github.com/hashicorp/raft"
)

// The library panics on an entry type or a configuration that it cannot read.
func TestUnreadableEntriesAreRejected(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]func(*raft.Log){
		"unknown type":         func(l *raft.Log) { l.Type = raft.LogConfiguration + 1 },
		"half a configuration": func(l *raft.Log) { l.Data = l.Data[:len(l.Data)/2] },
	} {
		m := request()
		damage(m.Entries[2])
		if _, err := decodeAppend(encodeAppend(nil, m), header("n1")); !errors.Is(err, errFrame) {
			t.Errorf("%s: %v, want %v", name, err, errFrame)
		}
	}
}
