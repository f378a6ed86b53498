package target

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/fault"
	"github.com/chatnode/chatnode/internal/testkit/fault/faultfs"
)

// mountDisk puts a node's data directory on a file system whose syncs can be delayed. The files remain at their usual path.
func (n *Node) mountDisk() error {
	if lacks := fault.Need(fault.Files); lacks != "" {
		return fmt.Errorf("disk faults require %s", lacks)
	}
	mount := n.Data + "-mount"
	if err := errors.Join(os.MkdirAll(n.Data, 0o700), os.MkdirAll(mount, 0o700)); err != nil {
		return err
	}
	files, err := faultfs.Mount(n.Data, mount)
	if err != nil {
		return err
	}
	n.Data, n.unmount = mount, files.Close
	n.delaySyncs = func(d time.Duration) { files.Set(&faultfs.Rule{Op: faultfs.Fsync, Glob: "*", Delay: d}) }
	return nil
}
