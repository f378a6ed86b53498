package node

import (
	"errors"
	"io/fs"

	"github.com/chatnode/chatnode/node/membership"
	"github.com/chatnode/chatnode/shard/store"
)

// Preflight reports at once every setting that is invalid, or that this kind of start needs and lacks. [New] would stop at the first
// missing secret.
func (c Config) Preflight(how Options) error {
	on := how.Machine.Disk.OrLocal()
	_, member := store.IdentityAt(on, c.DataDir)
	errs := []error{c.Validate()}
	if !readOnce(on, c.Auth.SecretFile) {
		_, err := givenSecret(c, how.Dev)
		if errors.Is(err, errNoSecret) {
			err = missingSecret(how, member)
		}
		errs = append(errs, err)
	}
	if how.joins() && !member && !readOnce(on, c.Cluster.JoinTokenFile) {
		tokens, err := c.Cluster.joinToken()
		if err == nil && len(tokens) == 0 {
			err = membership.ErrNoToken
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// joins reports whether the node may only join a cluster. An empty list of peers is still such a request, although an incomplete one.
func (how Options) joins() bool { return how.JoinPeers != nil }

// readOnce reports whether a file is a pipe or a terminal, whose content a check would take away from the node.
func readOnce(on store.Disk, file string) bool {
	info, err := on.Stat(file)
	return err == nil && info.Mode()&(fs.ModeNamedPipe|fs.ModeDevice|fs.ModeSocket) != 0
}

const generateSecret = "generate one (head -c 32 /dev/urandom | base64 > FILE)"

// errNoSecret is the error for a missing auth secret if nothing is known about the node's cluster.
var errNoSecret = errors.New("auth.secret: a secret for signing tokens is required: pass --auth-secret-file FILE with the secret of the cluster's " +
	"other nodes. For a new cluster, " + generateSecret)

// missingSecret advises generating a secret only where no cluster can have one yet.
func missingSecret(how Options, member bool) error {
	switch {
	case member:
		return errors.New("auth.secret: the secret that this node's cluster uses is required: pass its file in --auth-secret-file")
	case how.joins():
		return errors.New("auth.secret: the cluster's auth secret is required: copy its file from another node, and pass it in --auth-secret-file")
	case how.Bootstrap:
		return errors.New("auth.secret: a secret for signing tokens is required: " + generateSecret + " and pass --auth-secret-file FILE, " +
			"or use chatnode dev for a local trial")
	}
	return errNoSecret
}
