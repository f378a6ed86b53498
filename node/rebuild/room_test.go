package rebuild

import (
	"fmt"
	"strings"
	"testing"
)

type originOnly struct {
	Source
	origin Origin
}

func (s originOnly) Origin() Origin { return s.origin }

func TestRoomForTablesAndRows(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ groups, tables, want int }{{1, 0, 1200}, {2, 0, 2200}, {1, 500, 600}, {2, 500, 1700}, {2, 100, 340}} {
		src := originOnly{origin: Origin{Groups: 1, Bytes: 1000, DiskBytes: uint64(tt.tables)}}
		_, err := Build(t.Context(), src, Options{DataDir: t.TempDir(), Groups: tt.groups, Free: func(string) (uint64, error) { return 0, nil }})
		if err == nil || !strings.Contains(err.Error(), fmt.Sprint(roomLeast+tt.want, " are needed")) {
			t.Errorf("%+v: %v", tt, err)
		}
	}
}
