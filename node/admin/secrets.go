package admin

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/mono"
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
// An unreachable node has no key IDs, and is skipped.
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

// addStoredSecrets reports what the leaders have found in their last scans of the data that depends on the auth secret.
func (r *ClusterReport) addStoredSecrets(m *shard.Map, answers map[shard.NodeID]answer) {
	var all shard.SecretsStatus
	rotating := false
	for i := range m.Nodes {
		s := answers[m.Nodes[i].ID].status
		rotating = rotating || s.Secrets.Pending && len(s.KeyIDs) > 1
		all.Merge(s.Secrets)
	}
	r.SecretsPending = all.Pending
	if rotating { // every new leader scans, which is otherwise not worth a hint
		r.Hints = append(r.Hints, "the signing secret is still taking over stored secrets and webhooks: keep the old one in auth.accept_secret_files")
	}
	if all.Unreadable.Count > 0 {
		r.worsen(Degraded, "another auth secret has sealed the secrets of %s: add it to auth.accept_secret_files, "+
			"or set them up again (for an app, run chatnode user reset-two-factor USER)", listFindings(all.Unreadable))
	}
	if all.Paused.Count > 0 {
		r.Hints = append(r.Hints, fmt.Sprintf("replacing the auth secret has paused %s: review them with chatnode user sessions USER, "+
			"and either register them again or revoke them", listFindings(all.Paused)))
	}
}

func listFindings(f shard.Findings) string {
	list := strings.Join(f.Names, ", ")
	if more := f.Count - len(f.Names); more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	return list
}

// recheckEvery is the interval at which a long request, such as an export or a backup, checks that its token is still accepted.
const recheckEvery = time.Second

// untilRevoked returns a context that is canceled when the auth secret that signed the caller's token is withdrawn. A GET request is also
// canceled when the caller is disabled or signed out. Other requests continue then, because they may have caused that themselves.
func (a *admin) untilRevoked(r *http.Request, p auth.Principal) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(r.Context())
	isRead := r.Method == http.MethodGet
	var watching sync.WaitGroup
	watching.Go(func() {
		defer contain.Recover(a.Logger, contain.HTTP, cancel)
		for mono.Sleep(ctx, recheckEvery) {
			if _, err := a.Verifier.Recheck(p); errors.Is(err, auth.ErrWithdrawn) || isRead && chat.CodeOf(err) == chat.Unauthenticated {
				cancel(err)
			}
		}
	})
	return ctx, func() {
		cancel(nil)
		watching.Wait()
	}
}
