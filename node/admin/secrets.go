package admin

import (
	"fmt"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/shard"
)

// signer describes a node or front-end and the key IDs (fingerprints) of its auth secrets. The ID of the secret that
// signs tokens comes first.
type signer struct {
	id   shard.NodeID
	keys []string
}

// compareSecrets reports processes that sign tokens with different secrets. If one process rejects another's tokens,
// the cluster is reported as degraded. Otherwise a secret rotation is in progress, and the report contains only a hint.
// Processes that run older releases report no key IDs and are skipped.
func (r *ClusterReport) compareSecrets() {
	var all []signer
	for _, n := range r.Nodes {
		all = append(all, signer{n.Node, n.KeyIDs})
	}
	for _, f := range r.Frontends {
		all = append(all, signer{f.ID, f.KeyIDs})
	}
	all = slices.DeleteFunc(all, func(s signer) bool { return len(s.keys) == 0 })
	var keys []string
	signers := make(map[string][]string)
	for _, s := range all {
		if signers[s.keys[0]] == nil {
			keys = append(keys, s.keys[0])
		}
		signers[s.keys[0]] = append(signers[s.keys[0]], string(s.id))
	}
	if len(keys) < 2 {
		return
	}
	slices.SortStableFunc(keys, func(a, b string) int { return len(signers[a]) - len(signers[b]) }) // list the least common key first
	var parts []string
	refused := false
	for _, key := range keys {
		parts = append(parts, fmt.Sprintf("key ID %s on %s", key, strings.Join(signers[key], ", ")))
		refused = refused || slices.ContainsFunc(all, func(s signer) bool { return !slices.Contains(s.keys, key) })
	}
	if refused {
		r.worsen(Degraded, "nodes have different values of auth.secret or auth.audience, so some nodes reject valid tokens; "+
			"use the same values on all nodes: %s", strings.Join(parts, "; "))
	} else {
		r.Hints = append(r.Hints, "a rotation of the auth secret is in progress, and all nodes accept both secrets: "+strings.Join(parts, "; "))
	}
}
