package conv_test

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/testkit/require"
)

// TestChannelEqualsModel concentrates on the settings and members of one channel, which TestMachineEqualsModel changes too rarely
// to combine every setting with every way of joining.
func TestChannelEqualsModel(t *testing.T) {
	require.Long(t)
	t.Parallel()
	succeeded := map[string]int{}
	for seed := uint64(1); seed <= 10; seed++ {
		g, model, r := fsmtest.NewGenerator(seed), fsmtest.NewModel(), newReplica(group, 3, false)
		for n := range uint64(500) {
			var cmd fsm.Command = fsm.RaiseLevel{To: fsm.Level4 + fsm.Level(seed/7)}
			at := g.Tick()
			if n > 0 {
				cmd = g.NextInChannel(model)
			}
			var w fsm.BatchWriter
			w.Add(fsmtest.Salt(n+1), fsm.Encode(nil, cmd))
			res := apply(t, g, r, w.Finish(fsm.Stamp{TimeMS: at}))[0]
			if err := model.Check(at, fsmtest.Salt(n+1), cmd, res); err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
			if res.Ack.Seq != 0 && !res.Ack.Dup {
				succeeded[describeChange(cmd)]++
			}
			if n%10 == 9 {
				checkReads(t, g, model, r)
			}
		}
		if _, err := verify.Group(r.log.Store, r.group); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
	}
	changes := []string{"conv.Join", "automatic join", "conv.Accept", "conv.ChangeMembers", "hide history", "show history", "share history", "archive"}
	for _, change := range changes {
		if succeeded[change] < 3 {
			t.Errorf("%s succeeded too rarely to be tested: %v", change, succeeded)
		}
	}
}

func describeChange(cmd fsm.Command) string {
	alter, _ := cmd.(conv.AlterWithPermissions)
	switch join, _ := cmd.(conv.Join); {
	case join.Automatic:
		return "automatic join"
	case alter.Options.Archiving == conv.Archive:
		return "archive"
	case alter.Options.ShareHistory:
		return "share history"
	case alter.Options.Policy == chat.AllHistory:
		return "show history"
	case alter.Options.Policy == chat.FromJoin:
		return "hide history"
	}
	return fmt.Sprintf("%T", cmd)
}
