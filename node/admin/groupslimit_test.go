package admin

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/shard"
)

func TestGroupLimitsAreExplained(t *testing.T) {
	for _, tt := range []struct {
		level       uint32
		have, count int
		want        string
	}{
		{5, 8, 249, "more than 256 Raft groups requires feature level 6"},
		{5, 256, 1, "more than 256 Raft groups requires feature level 6"},
		{6, 1000, 25, "the maximum is 1024"},
	} {
		m := &shard.Map{Level: tt.level, Groups: make([]shard.Group, 1+tt.have)}
		if _, err := new(admin).founders(t.Context(), m, tt.count); err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%+v: %v", tt, err)
		}
	}
}
