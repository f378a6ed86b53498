package clock

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"time"
)

// Supported says whether this build can move a clock.
const Supported = true

// vdsoBytesMax bounds what is read as the vDSO of a process.
const vdsoBytesMax = 1 << 20

// Jump sets the wall clock of the process to the true time plus offset, in whole seconds. It suspends the process for a few
// milliseconds, so the caller must not depend on that process during the call.
func Jump(pid int, offset time.Duration) error {
	if pid <= 0 { // the signals would go to a whole process group
		return os.ErrProcessDone
	}
	err := stop(pid)
	if err == nil {
		err = patch(pid, offset)
	}
	return errors.Join(err, syscall.Kill(pid, syscall.SIGCONT))
}

// Start starts cmd with a wall clock that is wrong by offset from its first instruction. Programs that cmd executes have the true time.
func Start(cmd *exec.Cmd, offset time.Duration) error {
	runtime.LockOSThread() // only the thread that started a traced process can detach from it
	defer runtime.UnlockOSThread()
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = &syscall.SysProcAttr{}
	}
	cmd.SysProcAttr.Ptrace = true // stops the process as soon as the program is loaded
	if err := cmd.Start(); err != nil {
		return err
	}
	pid := cmd.Process.Pid
	_, err := syscall.Wait4(pid, nil, 0, nil)
	if err == nil {
		err = errors.Join(patch(pid, offset), syscall.PtraceDetach(pid))
	}
	if err != nil {
		return errors.Join(err, cmd.Process.Kill(), cmd.Wait())
	}
	return nil
}

// patch replaces the clock function of a stopped process.
func patch(pid int, offset time.Duration) error {
	mem, err := os.OpenFile(fmt.Sprintf("/proc/%d/mem", pid), os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer func() { _ = mem.Close() }()
	at, err := function(pid, mem)
	if err != nil {
		return fmt.Errorf("vdso of process %d: %w", pid, err)
	}
	_, err = mem.WriteAt(code(int64(offset/time.Second)), at)
	return err
}

// code is machine code that makes the system call and, for clock 0 (the wall clock), adds the offset.
func code(seconds int64) []byte {
	b := []byte{
		0xb8, 228, 0, 0, 0, // mov eax, SYS_clock_gettime; the arguments are in place
		0x0f, 0x05, // syscall
		0x85, 0xff, // test edi, edi
		0x75, 0x0d, // jnz to the ret
		0x48, 0xb9, // mov rcx, offset
	}
	b = binary.LittleEndian.AppendUint64(b, uint64(seconds))
	return append(b,
		0x48, 0x01, 0x0e, // add [rsi], rcx
		0xc3) // ret
}

// function finds __vdso_clock_gettime in the process.
func function(pid int, mem *os.File) (int64, error) {
	maps, err := os.ReadFile(fmt.Sprintf("/proc/%d/maps", pid))
	if err != nil {
		return 0, err
	}
	var lo, hi int64
	for line := range strings.Lines(string(maps)) {
		if strings.HasSuffix(strings.TrimSpace(line), "[vdso]") {
			if _, err := fmt.Sscanf(line, "%x-%x", &lo, &hi); err != nil {
				return 0, err
			}
		}
	}
	if hi <= lo || hi-lo > vdsoBytesMax {
		return 0, fmt.Errorf("mapped at %x-%x", lo, hi)
	}
	image := make([]byte, hi-lo)
	if _, err := mem.ReadAt(image, lo); err != nil {
		return 0, err
	}
	f, err := elf.NewFile(bytes.NewReader(image))
	if err != nil {
		return 0, err
	}
	symbols, err := f.DynamicSymbols()
	if err != nil {
		return 0, err
	}
	for _, s := range symbols {
		if s.Name == "__vdso_clock_gettime" {
			return lo + int64(s.Value), nil
		}
	}
	return 0, errors.New("has no __vdso_clock_gettime")
}

// stop returns when every thread of the process has stopped, so that
// none is half-way through the old code.
func stop(pid int) error {
	deadline := time.Now().Add(10 * time.Second)
	for {
		// Send the signal on every iteration, because a SIGCONT from another process would undo it.
		if err := syscall.Kill(pid, syscall.SIGSTOP); err != nil {
			return err
		}
		running, err := runningThreads(pid)
		if err != nil || !running {
			return err
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("process %d does not stop", pid)
		}
		time.Sleep(time.Millisecond)
	}
}

func runningThreads(pid int) (bool, error) {
	tasks, err := os.ReadDir(fmt.Sprintf("/proc/%d/task", pid))
	if err != nil {
		return false, err
	}
	for _, t := range tasks {
		b, err := os.ReadFile(fmt.Sprintf("/proc/%d/task/%s/stat", pid, t.Name()))
		if err != nil {
			continue // the thread has ended
		}
		if rest := string(b[bytes.LastIndexByte(b, ')')+1:]); !strings.HasPrefix(rest, " T") {
			return true, nil
		}
	}
	return false, nil
}
