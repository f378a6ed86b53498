package everyday

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	osuser "os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/chatnode/chatnode/internal/testkit/launch"
)

const databaseUser = "postgres"

// postgres is a primary server with default settings. If it has standbys, a commit waits for one of them, so that it is on two disks like a
// message of chatnode. Nothing fails over.
type postgres struct {
	bin, dir   string
	password   string
	host, port string   // of the primary
	asOwner    []string // runs a program as the owner of dir, because PostgreSQL refuses to run as root
	servers    []*launch.Process
}

// start starts the servers. The caller must stop them even if it fails.
func (p *postgres) start(ctx context.Context, servers int) error {
	if err := p.makeDir(); err != nil {
		return err
	}
	passwordFile := filepath.Join(p.dir, "password")
	if err := os.WriteFile(passwordFile, []byte(p.password), 0o644); err != nil { //nolint:gosec // only the owner can open the directory
		return err
	}
	for i := range servers {
		data := filepath.Join(p.dir, strconv.Itoa(i))
		create := []string{"initdb", "-N", "-U", databaseUser, "-A", "scram-sha-256", "--pwfile", passwordFile, "-E", "UTF8", "--locale", "C.UTF-8", data}
		if i > 0 {
			create = []string{"pg_basebackup", "-N", "-R", "-c", "fast", "-D", data}
		}
		if err := p.run(ctx, "", create...); err != nil {
			return err
		}
		if err := p.startServer(ctx, data, servers > 1); err != nil {
			return err
		}
	}
	return nil
}

func (p *postgres) makeDir() error {
	if err := os.Mkdir(p.dir, 0o700); err != nil || os.Geteuid() != 0 {
		return err
	}
	owner, err := osuser.Lookup(databaseUser)
	if err != nil {
		return err
	}
	p.asOwner = []string{"setpriv", "--reuid", owner.Uid, "--regid", owner.Gid, "--clear-groups", "--pdeathsig", "keep"}
	uid, _ := strconv.Atoi(owner.Uid) // it is a number on Linux
	return os.Chown(p.dir, uid, -1)
}

func (p *postgres) startServer(ctx context.Context, data string, replicated bool) error {
	address, err := launch.FreeAddress("127.0.0.1")
	if err != nil {
		return err
	}
	host, port, _ := net.SplitHostPort(address) // FreeAddress has joined them
	if len(p.servers) == 0 {
		p.host, p.port = host, port
	}
	args := p.command("postgres", "-D", data, "-h", host, "-p", port, "-k", "", "-c", "max_connections=200")
	if replicated {
		args = append(args, "-c", "synchronous_standby_names=ANY 1 (*)")
	}
	server := &launch.Process{Name: "PostgreSQL", Path: args[0], Args: args[1:], Log: data + ".log"}
	p.servers = append(p.servers, server)
	return startUntil(ctx, server, "ready to accept")
}

func (p *postgres) command(args ...string) []string {
	return slices.Concat(p.asOwner, []string{filepath.Join(p.bin, args[0])}, args[1:])
}

// run runs one of PostgreSQL's programs, against the primary once it runs.
func (p *postgres) run(ctx context.Context, input string, args ...string) error {
	all := p.command(args...)
	cmd := exec.CommandContext(ctx, all[0], all[1:]...)
	cmd.Dir, cmd.Stdin = p.dir, strings.NewReader(input)
	cmd.Env = []string{"PGUSER=" + databaseUser, "PGPASSWORD=" + p.password}
	if p.port != "" {
		cmd.Env = append(cmd.Env, "PGHOST="+p.host, "PGPORT="+p.port)
	}
	if output, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", args[0], err, output)
	}
	return nil
}
