package cputime

import (
	"math"
	"testing"
	"testing/fstest"
)

func TestQuota(t *testing.T) {
	const mount = "sys/fs/cgroup/"
	for name, tt := range map[string]struct {
		files map[string]string
		want  float64
	}{
		"no cgroups":  {nil, math.Inf(1)},
		"no limit":    {map[string]string{mount + "cpu.max": "max 100000\n"}, math.Inf(1)},
		"a container": {map[string]string{"proc/self/cgroup": "0::/\n", mount + "cpu.max": "50000 100000\n"}, 0.5},
		"an ancestor": {
			map[string]string{"proc/self/cgroup": "0::/pod/node\n", mount + "pod/cpu.max": "150000 100000\n", mount + "pod/node/cpu.max": "400000 100000\n"},
			1.5,
		},
		"version 1": {
			map[string]string{
				"proc/self/cgroup":             "3:cpu,cpuacct:/node\n",
				mount + "cpu/cpu.cfs_quota_us": "-1\n", mount + "cpu/cpu.cfs_period_us": "100000\n",
				mount + "cpu/node/cpu.cfs_quota_us": "100000\n", mount + "cpu/node/cpu.cfs_period_us": "100000\n",
			},
			1,
		},
	} {
		root := fstest.MapFS{}
		for file, content := range tt.files {
			root[file] = &fstest.MapFile{Data: []byte(content)}
		}
		if got := quotaIn(root); got != tt.want {
			t.Errorf("%s: the quota is %v cores, want %v", name, got, tt.want)
		}
	}
}
