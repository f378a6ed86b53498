package memlimit

import (
	"math"
	"testing"
	"testing/fstest"
)

func TestCgroupLimit(t *testing.T) {
	const v1, v2 = "sys/fs/cgroup/memory/", "sys/fs/cgroup/"
	for name, c := range map[string]struct {
		groups string
		files  map[string]string
		want   int64
	}{
		"v1 service":   {"4:memory:/a/b\n0::/\n", map[string]string{v1 + "memory.limit_in_bytes": "9223372036854771712", v1 + "a/b/memory.limit_in_bytes": "7\n"}, 7},
		"v1 container": {"4:cpu,memory:/docker/1\n", map[string]string{v1 + "memory.limit_in_bytes": "7\n"}, 7},
		"v2 parent":    {"0::/a/b\n", map[string]string{v2 + "a/b/memory.max": "max\n", v2 + "a/memory.max": "7\n"}, 7},
		"v2 throttle":  {"0::/a\n", map[string]string{v2 + "a/memory.max": "9\n", v2 + "a/memory.high": "7\n"}, 7},
		"no /proc":     {"", map[string]string{v2 + "memory.max": "7\n"}, 7},
		"no /sys":      {"0::/a\n", nil, math.MaxInt64},
	} {
		root := fstest.MapFS{"proc/self/cgroup": {Data: []byte(c.groups)}}
		for path, text := range c.files {
			root[path] = &fstest.MapFile{Data: []byte(text)}
		}
		if got := cgroupLimit(root); got != c.want {
			t.Errorf("%s: the limit is %d, want %d", name, got, c.want)
		}
	}
	if n := Bytes(); n < 64<<20 || n > 1<<50 {
		t.Errorf("this machine has %d bytes", n)
	}
}
