package backup

import "testing"

// The large attachments of a backup are added up from its objects, with attachments that share one. The result must never be too high.
func TestLargeFileBytes(t *testing.T) {
	t.Parallel()
	const from = 1 << 20
	small, large, preview := object{size: 1000}, object{size: 5 << 20}, object{name: "a" + previewSuffix, size: 132}
	for name, tt := range map[string]struct {
		objects   []object
		all       FileCount
		encrypted bool
		want      uint64
	}{
		"distinct":           {objects: []object{small, large, preview}, all: FileCount{Files: 2, Bytes: 5<<20 + 1100}, want: 5<<20 - 32},
		"small ones repeat":  {objects: []object{small, large}, all: FileCount{Files: 11, Bytes: 5<<20 + 10_000}, want: 5 << 20},
		"large ones repeat":  {objects: []object{small, large}, all: FileCount{Files: 4, Bytes: 15<<20 + 1000}, want: 15<<20 - 2000},
		"only large ones":    {objects: []object{large}, all: FileCount{Files: 3, Bytes: 15 << 20}, want: 15 << 20},
		"no objects":         {all: FileCount{Files: 1, Bytes: 5 << 20}},
		"encrypted, borders": {objects: []object{{size: from + 400}}, all: FileCount{Files: 1, Bytes: from - 1}, encrypted: true},
	} {
		sizes := fileSizes{from: from, encrypted: tt.encrypted}
		for _, o := range tt.objects {
			sizes.add(o)
		}
		if got := sizes.largeBytes(tt.all); got != tt.want {
			t.Errorf("%s: got %d, want %d", name, got, tt.want)
		}
	}
}
