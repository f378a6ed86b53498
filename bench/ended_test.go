package bench

import (
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/bench/target"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// TestNodeThatEnded: what a node had used is gone with it, so that the processor time
// of a window in which it ended would be too low, or below zero.
func TestNodeThatEnded(t *testing.T) {
	cmd := exec.Command("cat")
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	tg, err := target.Attach([]string{"127.0.0.1:1"}, []byte("s"), "", []int{cmd.Process.Pid})
	if err != nil {
		t.Fatal(err)
	}
	r := &Run{Target: tg}
	used := launch.Usage{CPU: time.Second}
	res := Result{Count: 1, Seconds: 1}
	if err := r.use(&res, used); err != nil || res.Resources.NodeCPUSeconds != 1 {
		t.Errorf("while the node runs: %v, %+v", err, res.Resources)
	}
	_ = in.Close()
	if err := cmd.Wait(); err != nil {
		t.Fatal(err)
	}
	if err := r.use(&res, used); err == nil || !strings.Contains(err.Error(), "node1") {
		t.Errorf("a node that has ended: %v, want an error that names it", err)
	}
}
