package launch

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// ErrNoNginx is returned if nginx is not installed.
var ErrNoNginx = errors.New("nginx is not installed (on Debian: apt-get install nginx-light)")

// Nginx starts nginx with the given content of its http block, and waits until it listens at the given address. nginx
// writes files only in dir. Stop it with [Process.Stop], which also stops its worker processes.
func Nginx(ctx context.Context, dir, address string, workers int, http string) (*Process, error) {
	path, err := exec.LookPath("nginx")
	if err != nil {
		if path, err = exec.LookPath("/usr/sbin/nginx"); err != nil {
			return nil, ErrNoNginx
		}
	}
	var conf strings.Builder
	if os.Getuid() == 0 {
		conf.WriteString("user root;\n") // otherwise the workers run as the user "nobody", which cannot access dir
	}
	fmt.Fprintf(&conf, "daemon off; worker_processes %d; pid nginx.pid; error_log stderr;\nevents {}\nhttp {\naccess_log off;\n", workers)
	for _, module := range []string{"client_body", "proxy", "fastcgi", "uwsgi", "scgi"} {
		fmt.Fprintf(&conf, "%s_temp_path %s-temp;\n", module, module)
	}
	conf.WriteString(http + "\n}\n")
	if dir, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	if err := os.WriteFile(filepath.Join(dir, "nginx.conf"), []byte(conf.String()), 0o600); err != nil {
		return nil, err
	}
	p := &Process{Name: "nginx", Path: path, Args: []string{"-p", dir, "-c", "nginx.conf", "-e", "stderr"}, Log: filepath.Join(dir, "nginx.log")}
	if err := p.Start(); err != nil {
		return nil, err
	}
	err = Until(ctx, "nginx is not listening yet", func() error {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
		if err != nil && p.Running() {
			return err
		}
		if err == nil {
			return conn.Close()
		}
		return nil
	})
	if err != nil || !p.Running() {
		p.Kill()
		return nil, errors.Join(err, fmt.Errorf("nginx has not started:\n%s", p.Tail(5)))
	}
	return p, nil
}
