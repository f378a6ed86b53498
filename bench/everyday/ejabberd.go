package everyday

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/bench"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

const (
	ejabberdSchema = "/usr/share/ejabberd/sql/pg.sql"
	ejabberdUp     = "ejabberd is up"
	startMax       = 3 * time.Minute
)

// ErrNoEjabberd is returned if Debian's packages are not installed.
var ErrNoEjabberd = errors.New("ejabberd is not installed: install Debian's packages ejabberd, erlang-p1-pgsql and postgresql")

// ejabberd implements [system] for a temporary cluster from Debian's packages. Each node has a PostgreSQL server.
type ejabberd struct {
	dir, library string
	password     string // of the database and of every user
	seed         uint64
	database     postgres
	nodes        []*launch.Process
	addresses    []string // for clients
}

// RunEjabberd measures a temporary cluster of ejabberd nodes. It ignores r.Target.
func (w Workload) RunEjabberd(ctx context.Context, r *bench.Run, nodes int) (err error) {
	const nodesMax = 16
	if nodes < 1 || nodes > nodesMax {
		return fmt.Errorf("--spawn must be between 1 and %d, because ejabberd is always measured in a temporary cluster", nodesMax)
	}
	library, bin, driver := newest("/usr/lib/*/ejabberd-*"), newest("/usr/lib/postgresql/*/bin"), newest("/usr/lib/erlang/lib/p1_pgsql-*")
	if slices.Contains([]string{library, bin, driver}, "") {
		return ErrNoEjabberd
	}
	dir, err := os.MkdirTemp("", "chatbench-")
	if err != nil {
		return err
	}
	e := &ejabberd{dir: dir, library: library, password: rand.Text(), seed: r.Seed}
	e.database = postgres{bin: bin, dir: filepath.Join(dir, "postgres"), password: e.password}
	defer func() { err = errors.Join(err, e.close()) }()
	l := newLoad(w, r.Seed)
	if err := e.start(ctx, nodes, l.users); err != nil {
		return err
	}
	return l.run(ctx, r, e)
}

// newest returns the last path that matches a pattern, or "".
func newest(pattern string) string {
	paths, _ := filepath.Glob(pattern) // the patterns are well-formed
	return slices.Max(append(paths, ""))
}

func (e *ejabberd) start(ctx context.Context, nodes int, users []*user) error {
	ctx, cancel := context.WithTimeout(ctx, startMax)
	defer cancel()
	schema, err := os.ReadFile(ejabberdSchema)
	if err != nil {
		return err
	}
	if err := os.Chmod(e.dir, 0o711); err != nil { //nolint:gosec // the database may have another owner
		return err
	}
	if err := os.WriteFile(filepath.Join(e.dir, ".erlang.cookie"), []byte(rand.Text()), 0o400); err != nil {
		return err
	}
	if err := e.database.start(ctx, nodes); err != nil {
		return err
	}
	script := fmt.Appendf(nil, "%s\nCOPY users (username, password) FROM stdin;\n", schema)
	for _, u := range users {
		script = fmt.Appendf(script, "%s\t%s\n", u.name, e.password)
	}
	if err := e.database.run(ctx, string(script), "psql", "-q", "-v", "ON_ERROR_STOP=1"); err != nil {
		return err
	}
	// Erlang nodes find each other without a port mapper if they use the same port on different addresses.
	peer, err := launch.FreeAddress(hostOf(0))
	_, peerPort, _ := net.SplitHostPort(peer)
	for i := 0; i < nodes && err == nil; i++ {
		err = e.startNode(ctx, i, peerPort)
	}
	return err
}

func hostOf(node int) string { return fmt.Sprint("127.0.1.", node+1) }

func (e *ejabberd) startNode(ctx context.Context, i int, peerPort string) error {
	host, base := hostOf(i), filepath.Join(e.dir, strconv.Itoa(i))
	address, err := launch.FreeAddress(host)
	if err != nil {
		return err
	}
	if err := e.writeConfig(base+".yml", address); err != nil {
		return err
	}
	args := []string{
		"-noinput", "-name", "ejabberd@" + host, "-start_epmd", "false", "-erl_epmd_port", peerPort,
		"-kernel", "inet_dist_use_interface", "{" + strings.ReplaceAll(host, ".", ",") + "}", "+P", "250000",
		"+sbwt", "none", "+sbwtdcpu", "none", "+sbwtdio", "none", // busy waiting would count as CPU time
		"-mnesia", "dir", strconv.Quote(base), "-s", "ejabberd",
	}
	if i > 0 {
		args = append(args, "-eval", fmt.Sprintf("ejabberd_cluster:join('ejabberd@%s')", hostOf(0)))
	}
	// The first query opens the database connections, and concurrent queries would fail meanwhile.
	args = append(args, "-eval", `ejabberd_auth:user_exists(<<"nobody">>, <<"`+xmppDomain+`">>)`)
	node := &launch.Process{
		Name: "ejabberd", Path: "erl", Args: append(args, "-eval", `io:format("`+ejabberdUp+`~n")`), Log: base + ".log",
		Env: append(os.Environ(), "HOME="+e.dir, "ERL_LIBS="+filepath.Dir(e.library), "ERL_CRASH_DUMP_BYTES=0",
			"EJABBERD_CONFIG_PATH="+base+".yml", "EJABBERD_LOG_PATH="+base+".server.log"),
	}
	e.nodes, e.addresses = append(e.nodes, node), append(e.addresses, address)
	return startUntil(ctx, node, ejabberdUp)
}

// writeConfig enables only what the work needs. There is no TLS, federation, traffic shaper or stream management.
func (e *ejabberd) writeConfig(path, address string) error {
	type object = map[string]any
	host, port, _ := net.SplitHostPort(address) // FreeAddress has joined them
	text, err := json.Marshal(object{
		"hosts": []string{xmppDomain}, "loglevel": "warning", "acme": object{"auto": false}, "s2s_access": "none", "auth_method": "sql",
		"listen":   []object{{"ip": host, "port": json.Number(port), "module": "ejabberd_c2s", "backlog": 1000}},
		"sql_type": "pgsql", "sql_server": e.database.host, "sql_port": json.Number(e.database.port),
		"sql_database": databaseUser, "sql_username": databaseUser, "sql_password": e.password,
		"modules": object{
			"mod_ping": object{}, "mod_disco": object{}, "mod_carboncopy": object{}, "mod_roster": object{"db_type": "sql"},
			"mod_offline": object{"db_type": "sql"}, "mod_mam": object{"db_type": "sql", "default": "always"},
			"mod_muc": object{"history_size": 0, "default_room_options": object{"mam": true, "anonymous": false}},
		},
	})
	if err != nil {
		return err
	}
	return os.WriteFile(path, text, 0o600)
}

// startUntil starts a process, and waits until it has printed a text.
func startUntil(ctx context.Context, p *launch.Process, text string) error {
	if err := p.Start(); err != nil {
		return err
	}
	err := launch.Until(ctx, p.Name+" is not ready", func() error {
		if p.Running() && !has(p.Output(), text) {
			return errors.New(p.Tail(5))
		}
		return nil
	})
	return errors.Join(err, checkRunning(p))
}

func checkRunning(p *launch.Process) error {
	if p.Running() {
		return nil
	}
	return fmt.Errorf("%s is not running; the last lines of its log are:\n%s", p.Name, p.Tail(10))
}

func (e *ejabberd) close() error {
	for _, node := range e.nodes {
		node.Kill()
	}
	for _, server := range e.database.servers {
		_ = server.Signal(syscall.SIGQUIT) // unlike SIGKILL, this also ends its other processes; it fails only if the server has ended
		<-server.Done()
	}
	return os.RemoveAll(e.dir)
}

func (e *ejabberd) connect(ctx context.Context, u *user) (connection, error) {
	return dialXMPP(ctx, e.addresses[u.index%len(e.addresses)], u, e.password)
}

func (e *ejabberd) usage() (u launch.Usage, err error) {
	var pids []int
	for _, p := range slices.Concat(e.nodes, e.database.servers) {
		pids, err = append(pids, p.PID()), errors.Join(err, checkRunning(p))
	}
	u = launch.Used(launch.WithDescendants(pids), e.dir)
	u.RSS = 0 // not measured, because the processes of PostgreSQL share most of their memory
	return u, err
}

func (e *ejabberd) newResult(_ context.Context, label string, config map[string]any) bench.Result {
	config["nodes"] = len(e.nodes)
	version := strings.TrimPrefix(filepath.Base(e.library), "ejabberd-") + " with PostgreSQL " + filepath.Base(filepath.Dir(e.database.bin))
	return bench.Result{
		Workload: Name, System: "ejabberd", Label: label, Time: time.Now().UTC(), Seed: e.seed, Config: config, Machine: bench.ThisMachine(),
		Versions: bench.Versions{Load: bench.LoadVersion(), System: version, Go: runtime.Version()},
	}
}
