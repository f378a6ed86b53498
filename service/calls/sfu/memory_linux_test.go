package sfu

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/caller"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/service/calls/media"
)

func readProc(t *testing.T, process *media.Process, name string) string {
	t.Helper()
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/%s", process.Stats().PID, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestTheKernelKillsTheChildFirst(t *testing.T) {
	if score := readProc(t, start(t), "oom_score_adj"); score != "1000\n" {
		t.Errorf("the child's oom_score_adj is %q", score)
	}
}

// Twelve cameras run until the retransmission histories have been overwritten. The smallest server has room for exactly this call.
func TestAFullCallFitsInItsMemory(t *testing.T) {
	require.Extended(t)
	process := start(t)
	var last participant
	for seat := range media.Seats {
		last = join(t, process, "team", seat, caller.Options{Name: byte('a' + seat)})
		last.Set(caller.State{Camera: true, Muted: true})
	}
	for packets := 0; packets <= 2*historyPackets; packets += 32 { // in steps, because each wait has a time limit
		wait.True(t, "the history fills", func() bool { return last.Received(caller.CameraSlot(0)).Packets > packets })
	}
	var kib int64
	_, field, _ := strings.Cut(readProc(t, process, "status"), "RssAnon:")
	if _, err := fmt.Sscan(field, &kib); err != nil {
		t.Fatal(err)
	}
	reserved := media.MemoryBytes(1)
	t.Logf("the child uses %d of %d MiB", kib>>10, reserved>>20)
	if kib<<10 > reserved {
		t.Error("the call needs more memory than the server reserves")
	}
}
