package node

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/chatnode/chatnode/shard"
)

// The names of files that the node itself keeps in its data directory.
const (
	RunFile       = "run.json"    // where the running node is reached; gone when it stops
	DevSecretFile = "auth.secret" // made by dev
)

// Running is the content of [RunFile].
type Running struct {
	PID    int          `json:"pid"`
	Node   shard.NodeID `json:"node"`
	URL    string       `json:"url"` // of the client port
	Client string       `json:"client"`
	Peer   string       `json:"peer"`
	Debug  string       `json:"debug"`

	DevSecret bool `json:"dev_secret,omitempty"` // the node uses the auth secret in [DevSecretFile]
}

// writeRunFile says where the running node is reached; it goes when the node
// stops.
func (n *base) writeRunFile() error {
	b, err := json.Marshal(Running{
		PID: os.Getpid(), Node: n.self, URL: n.addrs.ClientURL(), Client: n.addrs.Client, Peer: n.addrs.Peer, Debug: n.addrs.Debug,
		DevSecret: n.SecretFile() == n.dir.Join(DevSecretFile),
	})
	if err != nil {
		return err
	}
	file := filepath.Join(n.dir.Path(), RunFile)
	if err := n.dir.ReplaceFile(RunFile, append(b, '\n')); err != nil {
		return err
	}
	n.run("run file", func(context.Context) error {
		if err := n.dir.Disk().Remove(file); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil // somebody has tidied up; the node stopped as it should
	})
	return nil
}
