package target

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// startFrontends starts the front-ends that were asked for, once the nodes serve.
func (t *Target) startFrontends(ctx context.Context) error {
	var peers []string
	for _, n := range t.Nodes {
		peers = append(peers, n.peer)
	}
	for i := range t.spawned.Frontends {
		n, err := t.newFrontend(fmt.Sprintf("f%d", i+1), peers)
		if err != nil {
			return err
		}
		t.Frontends = append(t.Frontends, n)
		if err := n.Start(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (t *Target) newFrontend(id string, peers []string) (*Node, error) {
	client, err := launch.FreeAddress("127.0.0.1")
	if err != nil {
		return nil, err
	}
	p := &launch.Process{Name: id, Path: t.binary, Log: filepath.Join(t.Dir, id+".log")}
	p.Args = append([]string{"frontend"}, t.keys.FrontendFlags(id, client, peers...)...)
	n := &Node{ID: id, URL: "http://" + client, process: p}
	if t.spawned.Debug {
		if n.Debug, err = launch.FreeAddress("127.0.0.1"); err != nil {
			return nil, err
		}
		p.Args = append(p.Args, "--listen-debug", n.Debug)
	}
	return n, nil
}

// Serving returns the servers that clients connect to: the front-ends, or the nodes if there are no front-ends.
func (t *Target) Serving() []*Node {
	if len(t.Frontends) > 0 {
		return t.Frontends
	}
	return t.Nodes
}
