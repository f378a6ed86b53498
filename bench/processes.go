package bench

import (
	"context"
	"errors"
	"net/rpc"
	"net/rpc/jsonrpc"
	"os"
	"os/exec"
)

// ClientsCommand is the subcommand that starts this program as a server for [Clients] and [Viewers].
const ClientsCommand = "clients"

// clientProcesses serve [Clients] or [Viewers].
type clientProcesses []*clientProcess

type clientProcess struct {
	*rpc.Client
	cmd *exec.Cmd
}

// startClients starts n client processes, which exit no later than when ctx is canceled.
func startClients(ctx context.Context, n int) (clientProcesses, error) {
	path, err := os.Executable()
	if err != nil {
		return nil, err
	}
	var all clientProcesses
	for range n {
		cmd := exec.CommandContext(ctx, path, ClientsCommand)
		cmd.Args[0], cmd.Stderr = os.Args[0], os.Stderr
		in, err := cmd.StdinPipe()
		if err != nil {
			return all, err
		}
		out, err := cmd.StdoutPipe()
		if err != nil {
			return all, err
		}
		if err := cmd.Start(); err != nil {
			return all, err
		}
		all = append(all, &clientProcess{Client: jsonrpc.NewClient(duplex{out, in}), cmd: cmd})
	}
	return all, nil
}

// call calls a method of all at the same time.
func (all clientProcesses) call(method string, args func(i int) any, reply func(i int) any) error {
	return each(len(all), len(all), func(i int) error { return all[i].Call(method, args(i), reply(i)) })
}

func (all clientProcesses) pids() (pids []int) {
	for _, p := range all {
		pids = append(pids, p.cmd.Process.Pid)
	}
	return pids
}

// stop ends them.
func (all clientProcesses) stop() {
	for _, p := range all {
		_ = errors.Join(p.Close(), p.cmd.Wait()) // it has told what it saw
	}
}
