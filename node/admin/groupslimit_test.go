package admin

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/shard"
)

func TestGroupLimitIsExplained(t *testing.T) {
	m := &shard.Map{Groups: make([]shard.Group, 1+1000)}
	if _, err := new(admin).founders(t.Context(), m, 25); err == nil || !strings.Contains(err.Error(), "the maximum is 1024") {
		t.Errorf("adding 25 groups to 1000 returned %v", err)
	}
}
