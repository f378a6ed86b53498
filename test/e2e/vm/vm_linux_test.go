//go:build e2e

package vm

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"
	"golang.org/x/crypto/ssh"

	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/testkit/require"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const root = "../../.."

var occasional = flag.Bool("occasional", false, "run the tests that have their own make target")

// requireOccasional skips a test that is too slow even for the extended tests.
func requireOccasional(t *testing.T, target string) {
	t.Helper()
	if !*occasional {
		t.Skipf("make %s runs this test", target)
	}
}

// vm is a virtual machine named chat1, which boots from a private copy of the image.
type vm struct {
	*machine
	image   string // the directory that scripts/vm-image.sh has written
	files   string // a directory of the host, whose content boot copies to workDir
	qemu    *launch.Process
	sshAddr string
}

// newVM returns a machine that is not running yet. It builds the image, unless that is cached.
func newVM(t *testing.T) *vm {
	t.Helper()
	requireTool(t, "qemu-system-x86_64", "qemu-system-x86")
	requireTool(t, "mke2fs", "e2fsprogs")
	requireTool(t, "umoci", "umoci")
	requireTool(t, "skopeo", "skopeo")
	requireTool(t, "dpkg-deb", "dpkg")

	script := sha256.Sum256([]byte(read(t, root+"/scripts/vm-image.sh")))
	image := cachePath(t, fmt.Sprintf("vm-%x", script[:6]))
	if _, err := os.Stat(image); err != nil {
		requireTool(t, "debootstrap", "debootstrap")
		if os.Geteuid() != 0 {
			require.Missing(t, "root access to build "+image)
		}
		onHost(t, `exec scripts/vm-image.sh "$1"`, image)
	}
	return &vm{machine: &machine{t: t, name: "chat1"}, image: image, files: t.TempDir()}
}

func requireTool(t *testing.T, program, debianPackage string) {
	t.Helper()
	if _, err := lookPath(program); err != nil {
		require.Missing(t, fmt.Sprintf("%s from the Debian package %s", program, debianPackage))
	}
}

// boot starts the machine, and further machines with the given names on the same network. All of them end with the test.
func (v *vm) boot(neighbors ...string) []*machine {
	t := v.t
	t.Helper()
	dir := t.TempDir()
	v.put(".", "test/e2e/vm/testdata")
	filesDisk := filepath.Join(dir, "files")
	onHost(t, `PATH=$PATH:/usr/sbin mke2fs -q -t ext4 -O ^has_journal -d "$1" "$2" 2G`, v.files, filesDisk)

	var err error
	v.sshAddr, err = launch.FreeAddress("127.0.0.1")
	check(t, err)
	args := []string{
		"-nodefaults", "-display", "none", "-serial", "stdio", "-accel", "tcg,tb-size=1024", "-cpu", "Nehalem", "-m", "4096",
		// The clock advances by a nanosecond per instruction. However busy the host is, the nodes get the CPU time to meet their timeouts.
		"-icount", "shift=0",
		"-kernel", filepath.Join(v.image, "kernel"), "-initrd", filepath.Join(v.image, "initrd"),
		"-append", "console=ttyS0 quiet mitigations=off systemd.ssh_auto=no systemd.hostname=" + v.name,
		"-device", "virtio-rng-pci",
		// With restrict=on, the forwarded port is the machine's only connection.
		"-nic", "user,model=virtio-net-pci,restrict=on,hostfwd=tcp:" + v.sshAddr + "-:22",
	}
	disks := []string{filepath.Join(v.image, "disk"), filesDisk}
	for range neighbors {
		disks = append(disks, disks[0])
	}
	for _, disk := range disks {
		args = append(args, "-drive", "if=virtio,format=raw,snapshot=on,file="+disk) // writes go to a temporary file that has no name
	}

	// The kernel kills a launch.Process when the test binary dies, so not even a timeout leaves the machine running.
	v.qemu = &launch.Process{Name: "QEMU", Path: "qemu-system-x86_64", Args: args, Log: filepath.Join(dir, "console.log")}
	check(t, v.qemu.Start())
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the console:\n%s", v.qemu.Tail(30))
		}
		v.qemu.Kill()
	})
	v.awaitBoot()
	t.Cleanup(v.disconnect)

	machines := []*machine{v.machine}
	if len(neighbors) > 0 {
		machines = append(machines, v.startNeighbors(neighbors)...)
	}
	return machines
}

func (v *vm) awaitBoot() {
	v.t.Helper()
	v.connect(v.machine, func() (net.Conn, error) { return net.Dial("tcp", v.sshAddr) })
	v.run("mount /dev/vdb " + workDir)
}

// startNeighbors boots systemd in a container for each name. A virtual machine for each would take much longer.
func (v *vm) startNeighbors(names []string) (neighbors []*machine) {
	v.t.Helper()
	v.runFile("neighbors.sh", names...)
	for _, name := range names {
		m := &machine{t: v.t, name: name}
		v.connect(m, func() (net.Conn, error) { return v.client.Dial("tcp", name+":22") })
		v.t.Cleanup(m.disconnect)
		neighbors = append(neighbors, m)
	}
	return neighbors
}

// connect waits until a machine accepts the image's SSH key.
func (v *vm) connect(m *machine, dial func() (net.Conn, error)) {
	t := v.t
	t.Helper()
	key, err := ssh.ParsePrivateKey([]byte(read(t, filepath.Join(v.image, "key"))))
	check(t, err)
	hostKey, _, _, _, err := ssh.ParseAuthorizedKey([]byte(read(t, filepath.Join(v.image, "host_key.pub"))))
	check(t, err)
	config := &ssh.ClientConfig{User: "root", Auth: []ssh.AuthMethod{ssh.PublicKeys(key)}, HostKeyCallback: ssh.FixedHostKey(hostKey)}

	// QEMU accepts connections to the forwarded port before the machine does, and may never answer them.
	const handshakeLimit = time.Minute
	signIn := func() error {
		conn, err := dial()
		if err != nil {
			return err
		}
		defer time.AfterFunc(handshakeLimit, func() { conn.Close() }).Stop()
		session, channels, requests, err := ssh.NewClientConn(conn, m.name, config)
		if err != nil {
			return err
		}
		m.client = ssh.NewClient(session, channels, requests)
		return nil
	}
	retry, deadline := time.Tick(2*time.Second), time.After(stepLimit)
	for err := signIn(); err != nil; err = signIn() {
		select {
		case <-retry:
		case <-v.qemu.Done():
			t.Fatalf("QEMU has exited: %v", v.qemu.Err())
		case <-deadline:
			t.Fatalf("%s did not accept an SSH connection within %v: %v", m.name, stepLimit, err)
		}
	}
}

// cutPower resets the machine without writing its caches to disk, and waits until it has booted again.
func (v *vm) cutPower() {
	v.t.Helper()
	bootID := v.run("cat /proc/sys/kernel/random/boot_id")
	// Only new data makes the next kernel reject the old connection, which ends the command.
	done := make(chan struct{})
	go func() {
		defer close(done)
		for range time.Tick(2 * time.Second) {
			if _, _, err := v.client.SendRequest("keepalive@openssh.com", true, nil); err != nil {
				return
			}
		}
	}()
	_, _ = v.try("echo b >/proc/sysrq-trigger")
	v.client.Close()
	<-done
	v.awaitBoot()
	v.run("! grep " + strings.TrimSpace(bootID) + " /proc/sys/kernel/random/boot_id")
}
