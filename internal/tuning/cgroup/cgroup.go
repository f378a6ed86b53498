// Package cgroup finds the Linux control groups that limit this process.
package cgroup

import (
	"io/fs"
	"path"
	"slices"
	"strings"
)

const mount = "sys/fs/cgroup"

// Dirs returns the directories under root that may have limits of a controller, such as "memory": those of the process's cgroup and its
// ancestors, in both versions of the hierarchy. Some of them do not exist, because a container may see its own cgroup as the root.
func Dirs(root fs.FS, controller string) []string {
	var v1, v2 string
	groups, _ := fs.ReadFile(root, "proc/self/cgroup") // without it, only the roots are returned
	for line := range strings.Lines(string(groups)) {
		switch f := strings.SplitN(strings.TrimSpace(line), ":", 3); {
		case len(f) < 3:
		case f[1] == "":
			v2 = f[2]
		case slices.Contains(strings.Split(f[1], ","), controller):
			v1 = f[2]
		}
	}
	return append(withAncestors(path.Join(mount, controller), v1), withAncestors(mount, v2)...)
}

func withAncestors(hierarchy, group string) (dirs []string) {
	for group = path.Clean("/" + group); group != "/"; group = path.Dir(group) {
		dirs = append(dirs, path.Join(hierarchy, group))
	}
	return append(dirs, hierarchy)
}
