package rebuild

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/shard"
)

type originOnly struct {
	Source
	origin Origin
}

func (s originOnly) Origin() Origin { return s.origin }

func TestRoomForOneDirectory(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		sizes        []uint64
		groups, want int
	}{
		{[]uint64{1000}, 1, 1100},
		{[]uint64{1000}, 2, 2100},
		{[]uint64{100, 100, 300, 500}, 4, 1600},
		{[]uint64{250, 250, 250, 250}, 1, 1350},
	} {
		src := originOnly{origin: Origin{Groups: len(tt.sizes), DiskBytes: tt.sizes}}
		_, err := Build(t.Context(), src, Options{DataDir: t.TempDir(), Groups: tt.groups, Free: func(string) (uint64, error) { return 0, nil }})
		if err == nil || !strings.Contains(err.Error(), fmt.Sprint(roomLeast+tt.want, " are needed")) {
			t.Errorf("%+v: %v", tt, err)
		}
	}
}

func TestPlacementFollowsZonesAndSpace(t *testing.T) {
	t.Parallel()
	const groups, size = 12, 1 << 30
	machines := func(free ...uint64) (all []Machine) {
		for i, gigabytes := range free {
			node := shard.Node{ID: shard.NodeID(fmt.Sprint("n", i)), Zone: fmt.Sprint("z", i%3), State: shard.Active}
			all = append(all, Machine{Node: node, FreeBytes: gigabytes << 30, AtOnce: 2})
		}
		return all
	}
	plan := func() *Plan {
		return &Plan{From: Origin{Groups: groups, Bytes: groups * size}, Replicas: make([][]Replica, groups)}
	}
	p := plan()
	check(t, p.place(machines(4, 9, 9, 14, 9, 9), 3))
	held := map[int]int{}
	for g, replicas := range p.Replicas {
		zones := map[int]bool{}
		for _, r := range replicas {
			zones[r.Node%3] = true
			held[r.Node]++
		}
		if len(zones) != 3 {
			t.Errorf("group %d is in %d zones", g+1, len(zones))
		}
	}
	if held[0] != 2 || held[3] != 10 || held[1] != 6 {
		t.Errorf("replicas per node = %v, want as few on the small node as fit", held)
	}
	if err := plan().place(machines(6, 6, 6, 6, 6, 6), 3); err == nil || strings.Count(err.Error(), "add nodes") != 6 {
		t.Errorf("too little space gives %v, want an error for each node", err)
	}
}

func TestAttachmentsOnTheSameDiskShareItsSpace(t *testing.T) {
	t.Parallel()
	src := originOnly{origin: Origin{Groups: 1, Bytes: 1000, FileBytes: 500}}
	_, err := Build(t.Context(), src, Options{DataDir: t.TempDir(), FilesDir: t.TempDir(), Free: func(string) (uint64, error) { return roomLeast + 1200, nil }})
	if err == nil || !strings.Contains(err.Error(), fmt.Sprint(roomLeast+1600, " are needed")) {
		t.Error(err)
	}
}
