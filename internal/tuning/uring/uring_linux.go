package uring

import (
	"bytes"
	"errors"
	"math"
	"os"
	"runtime"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// The constants and structures of linux/io_uring.h.
const (
	opFsync       = 3
	opWrite       = 23
	flagLink      = 1 << 2 // the next request runs only after this one has succeeded in full
	flagAsync     = 1 << 4 // a kernel thread executes the request, so submitting it never waits for the disk
	fsyncDataOnly = 1
	offsetOfSQEs  = 0x10000000

	// featureNativeWorkers (Linux 5.12) makes the kernel's workers threads of this process, which therefore end with it.
	featureNativeWorkers = 1 << 9
)

type params struct {
	sqEntries, cqEntries, _, _, _, features uint32
	_                                       [4]uint32
	sq                                      struct{ _, tail, _, _, _, _, array, _, _, _ uint32 }
	cq                                      struct{ head, tail, _, _, _, cqes, _, _, _, _ uint32 }
}

type request struct {
	op, flags    uint8
	_            uint16
	fd           int32
	offset, addr uint64
	length       uint32
	opFlags      uint32
	id           uint64
	_            [3]uint64
}

type completion struct {
	id     uint64
	result int32
	_      uint32
}

// requestsMax is the size of the submission queue: a write and a sync.
const requestsMax = 2

// Ring executes one write at a time. It is not safe for concurrent use.
type Ring struct {
	file     *os.File
	conn     syscall.RawConn
	params   params
	queues   []byte // the submission and completion queues, shared with the kernel
	requests []byte // the requests that the submission queue refers to, also shared

	unsent, open int                // the requests that have not been submitted, and that have not completed
	results      [requestsMax]int32 // by request ID: a byte count or a negated errno
	step         func(fd uintptr) (done bool)
}

// Sandboxed reports whether the process may be under a seccomp filter. Such a filter can kill the process for calling [New], and there is
// no way to ask whether it would.
func Sandboxed() bool {
	status, err := os.ReadFile("/proc/self/status")
	return err != nil || bytes.Contains(status, []byte("\nSeccomp:")) && !bytes.Contains(status, []byte("\nSeccomp:\t0\n"))
}

// New returns a ring, or an error if the kernel is too old or does not permit io_uring.
func New() (_ *Ring, err error) {
	r := new(Ring)
	fd, _, errno := syscall.Syscall(unix.SYS_IO_URING_SETUP, requestsMax, uintptr(unsafe.Pointer(&r.params)), 0)
	if errno != 0 {
		return nil, os.NewSyscallError("io_uring_setup", errno)
	}
	err = unix.SetNonblock(int(fd), true) // makes os.NewFile register the ring with the network poller
	r.file, r.step = os.NewFile(fd, "io_uring"), r.advance
	if err == nil {
		err = r.attach(int(fd))
	}
	if err != nil {
		return nil, errors.Join(err, r.Close())
	}
	return r, nil
}

func (r *Ring) attach(fd int) (err error) {
	p := &r.params
	if p.features&featureNativeWorkers == 0 {
		return errors.New("io_uring requires Linux 5.12 or later")
	}
	const protection = unix.PROT_READ | unix.PROT_WRITE
	size := max(p.sq.array+4*p.sqEntries, p.cq.cqes+p.cqEntries*uint32(unsafe.Sizeof(completion{})))
	if r.queues, err = unix.Mmap(fd, 0, int(size), protection, unix.MAP_SHARED); err != nil {
		return err
	}
	if r.requests, err = unix.Mmap(fd, offsetOfSQEs, int(p.sqEntries)*int(unsafe.Sizeof(request{})), protection, unix.MAP_SHARED); err != nil {
		return err
	}
	for i := range p.sqEntries {
		r.word(p.sq.array + 4*i).Store(i)
	}
	r.conn, err = r.file.SyscallConn()
	return errors.Join(err, r.file.SetReadDeadline(time.Time{})) // the latter fails unless the poller accepted the ring
}

func (r *Ring) word(offset uint32) *atomic.Uint32 {
	return (*atomic.Uint32)(unsafe.Pointer(&r.queues[offset]))
}

// WriteAt writes p to a file, and then calls fdatasync if `sync` is true.
//
// If it returns neither `done` nor an error, the caller must write all of p and sync it with ordinary system calls. That happens if the
// write was interrupted or lacked space or memory, or r is nil. After an error the caller must not retry, because Linux reports a
// failed sync only once.
func (r *Ring) WriteAt(f *os.File, p []byte, offset int64, sync bool) (done bool, err error) {
	if r == nil || len(p) == 0 || len(p) > math.MaxInt32 {
		return false, nil
	}
	var pin runtime.Pinner
	pin.Pin(&p[0])
	defer pin.Unpin()
	defer runtime.KeepAlive(f)
	write := request{op: opWrite, flags: flagAsync, fd: int32(f.Fd()), offset: uint64(offset), length: uint32(len(p))}
	write.addr = uint64(uintptr(unsafe.Pointer(&p[0])))
	if sync {
		write.flags |= flagLink
		r.queue(write)
		r.queue(request{op: opFsync, flags: flagAsync, fd: write.fd, opFlags: fsyncDataOnly, id: 1})
	} else {
		r.queue(write)
		r.results[1] = 0
	}
	if err := r.conn.Read(r.step); err != nil {
		return false, err
	}
	return outcome(f.Name(), len(p), r.results[0], r.results[1])
}

// outcome interprets the results of a write of `size` bytes and of the sync that followed it.
func outcome(path string, size int, written, synced int32) (done bool, err error) {
	switch errno := syscall.Errno(max(-synced, 0)); {
	case errno == 0, errno == unix.ECANCELED, errno == unix.EINTR:
	case written < 0: // the sync is linked to the write, so it has not run
	default:
		return false, &os.PathError{Op: "sync", Path: path, Err: errno}
	}
	switch errno := syscall.Errno(max(-written, 0)); errno {
	case 0, unix.ECANCELED, unix.EINTR, unix.EAGAIN, unix.ENOMEM, unix.ENOSPC, unix.EDQUOT:
	default:
		return false, &os.PathError{Op: "write", Path: path, Err: errno}
	}
	return int(written) == size && synced == 0, nil
}

func (r *Ring) queue(q request) {
	tail := r.word(r.params.sq.tail)
	at := uintptr(tail.Load()%r.params.sqEntries) * unsafe.Sizeof(q)
	*(*request)(unsafe.Pointer(&r.requests[at])) = q
	tail.Add(1)
	r.unsent++
	r.results[q.id] = -int32(unix.ECANCELED) // remains if the kernel does not accept the request
}

// advance submits the queued requests, collects results, and reports whether all submitted requests have completed.
func (r *Ring) advance(fd uintptr) (done bool) {
	if r.unsent > 0 {
		n, _, errno := syscall.RawSyscall6(unix.SYS_IO_URING_ENTER, fd, uintptr(r.unsent), 0, 0, 0, 0)
		if errno != 0 {
			n = 0
		}
		// Withdraw the requests that the kernel has not taken. Submitted later, a sync would not be linked to its write.
		r.word(r.params.sq.tail).Add(uint32(int(n) - r.unsent))
		r.open, r.unsent = int(n), 0
	}
	for head := r.word(r.params.cq.head); head.Load() != r.word(r.params.cq.tail).Load(); head.Add(1) {
		at := uintptr(r.params.cq.cqes) + uintptr(head.Load()%r.params.cqEntries)*unsafe.Sizeof(completion{})
		c := (*completion)(unsafe.Pointer(&r.queues[at]))
		r.results[c.id] = c.result
		r.open--
	}
	return r.open == 0
}

// Close releases the ring, which may be nil.
func (r *Ring) Close() error {
	if r == nil {
		return nil
	}
	err := r.file.Close()
	for _, b := range [][]byte{r.queues, r.requests} {
		if b != nil {
			err = errors.Join(err, unix.Munmap(b))
		}
	}
	return err
}
