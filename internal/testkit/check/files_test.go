package check_test

import (
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/check"
)

func TestFiles(t *testing.T) {
	one, two := []string{"n1"}, []string{"n1", "n2"}
	read := func(d check.Download) check.File {
		return check.File{Seq: 2, Whole: two, Downloads: []check.Download{d}}
	}
	for name, tt := range map[string]struct {
		file check.File
		want check.Rule
	}{
		"on a majority":          {check.File{Seq: 2, Whole: two, Trace: two}, ""},
		"on a minority":          {check.File{Seq: 2, Whole: one, Trace: two}, check.FileLost},
		"never acknowledged":     {check.File{}, ""},
		"perhaps erased":         {check.File{Seq: 2, Erasing: true, Trace: one}, ""},
		"erased, and a part":     {check.File{Seq: 2, Erasing: true, Erased: true, Trace: one}, check.FileStays},
		"no node answers":        {read(check.Download{Right: check.MayRead, Code: chat.Unavailable}), ""},
		"other bytes":            {read(check.Download{Right: check.MayRead, Code: chat.Corrupt, Bytes: 1}), check.FileLost},
		"a stranger is refused":  {read(check.Download{Right: check.NeverRead, Code: chat.NotFound}), ""},
		"a stranger, after long": {read(check.Download{Right: check.NeverRead, Bytes: 1, Took: time.Minute}), check.FileLeak},
		"removed":                {read(check.Download{Right: check.NoLonger, Bytes: 1}), check.FileLeak},
		"removed, and no leader": {read(check.Download{Right: check.NoLonger, Bytes: 1, Took: time.Minute}), check.FileLeak},
	} {
		var r check.Report
		check.Files(&r, []*check.File{&tt.file}, 3)
		if r.OK() != (tt.want == "") || !r.OK() && !r.Has(tt.want) {
			t.Errorf("%s: got %v, want %q", name, r.Violations, tt.want)
		}
	}
}
