package launch

import (
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"syscall"
)

// Ports are chosen below the kernel's default ephemeral port range. Outgoing connections therefore cannot occupy a
// node's port before the node starts or while it restarts.
const (
	portMin   = 12_000
	portMax   = 30_000
	portTries = 1_000
)

// taken keeps the lock files of the ports that this process has allocated. The locks stop concurrent programs from choosing a
// port before its node starts listening.
var taken struct {
	sync.Mutex
	files map[int]*os.File
}

// FreeAddress returns an unused address on the host. Each call returns a different address.
func FreeAddress(host string) (string, error) {
	taken.Lock()
	defer taken.Unlock()
	if taken.files == nil {
		taken.files = map[int]*os.File{}
	}
	dir := filepath.Join(os.TempDir(), fmt.Sprintf("chatnode-ports-%d", os.Getuid()))
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", fmt.Errorf("free port: %w", err)
	}
	var last error
	for range portTries {
		port := portMin + rand.IntN(portMax-portMin)
		if taken.files[port] != nil {
			continue
		}
		addr := net.JoinHostPort(host, strconv.Itoa(port))
		if err := probe(addr); err != nil {
			last = err
			continue
		}
		lock, err := os.OpenFile(filepath.Join(dir, strconv.Itoa(port)), os.O_CREATE|os.O_RDWR, 0o600)
		if err != nil {
			last = err
			continue
		}
		if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
			last = err
			_ = lock.Close()
			continue
		}
		taken.files[port] = lock
		return addr, nil
	}
	return "", fmt.Errorf("found no free port of %s between %d and %d: %w", host, portMin, portMax, last)
}

// probe checks that a server could listen on the address, and leaves the address free.
func probe(addr string) error {
	l, err := net.Listen("tcp", addr)
	if err != nil {
		return err
	}
	defer l.Close()
	socket, err := l.(*net.TCPListener).SyscallConn()
	if err != nil {
		return err
	}
	// Closing is not enough: a child process that another goroutine starts now keeps the socket listening until it calls exec.
	return socket.Control(func(fd uintptr) { _ = syscall.Shutdown(int(fd), syscall.SHUT_RD) })
}
