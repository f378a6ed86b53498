package node

import (
	"context"
	"errors"
	"fmt"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/membership"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/service/account/usersearch"
	"github.com/chatnode/chatnode/service/channels"
	"github.com/chatnode/chatnode/service/email"
	"github.com/chatnode/chatnode/service/listindexer"
	"github.com/chatnode/chatnode/service/push"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// A corrupt table file (SSTable) of the state store affects only one replica, and the membership agent replaces that
// replica while the node runs. The Raft log and the other files are shared by all Raft groups, so corruption in those
// files is repaired at the next start. See [membership.DiscardStores].

// answer serves a read from a local replica. If the replica is corrupt and can be replaced, answer returns a retryable
// error, so that the read is retried on the Raft group's next leader.
func (n *Node) answer(dst []byte, r fsm.Reader, g shard.GroupID, req []byte) ([]byte, error) {
	if err := serves(r, n.router.Map(), g, req); err != nil {
		return dst, err
	}
	answer := answerRead(n.search, &n.guesses)
	if usersearch.IsRead(req) {
		answer = n.people.Answer
	} else if channels.IsRead(req) {
		answer = n.channels.Answer
	} else if push.IsRead(req) {
		answer = push.Answer
	} else if changes.IsRead(req) {
		answer = n.changes.ends.Answer
	} else if email.IsRead(req) {
		return n.emailLimiter.Answer(dst, r, uint32(g), req)
	} else if listindexer.IsRead(req) {
		return n.listIndex.Answer(dst, g, req)
	} else if user.IsRevocationsRead(req) {
		return n.revocations.Answer(dst, r, g, req)
	}
	if g != shard.Meta {
		n.cpu.Served()
	}
	dst, err := answer(dst, n.lists.Over(r), g, req)
	if errors.Is(err, store.ErrCorrupt) && membership.Replaceable(n.agent.Map(), n.self) {
		err = chat.E("read", chat.Unavailable, "this node's replica is corrupt: retry the request", nil)
	}
	return dst, err
}

// discardStores prepares the repair of corruption that has aborted the start. While it waits for the other nodes, the client port reports why.
func (n *Node) discardStores(ctx context.Context, damage error) error {
	if client, err := listen(ctx, n.how.Machine.Network, "listen.client", n.cfg.Listen.Client); err == nil { // otherwise the next start reports the error
		defer client.Close()
		n.answerWhileStarting(ctx, client, "", "this node's data is corrupt, and it is waiting for the other nodes to drop its replicas")
		defer n.endWait()
	}
	deps := n.memberDeps()
	if n.secrets.Signer() == nil { // the start failed before it loaded the secret, which renewing a certificate needs
		secret, errSecret := givenSecret(n.cfg, n.how.Dev)
		own, errOwn := auth.NewHS256([]byte(secret), n.cfg.Auth.Audience)
		if err := errors.Join(errSecret, errOwn); err != nil {
			return err
		}
		deps.Prover = func() peer.Prover { return own }
	}
	deps.Logger = n.log.With("damage", damage)
	return membership.DiscardStores(ctx, n.how.Machine.Disk, n.cfg.DataDir, deps, n.certs.Guard(), n.cfg.Cluster.JoinTimeout)
}

const restartAdvice = "restart the node to rebuild its data from the other nodes"

// fatal reports an unrecoverable error. If the error is data corruption, fatal adds advice on whether a restart will
// repair the data.
func (n *Node) fatal(err error) {
	if errors.Is(err, store.ErrCorrupt) {
		m, _ := datadir.ReadMap(n.how.Machine.Disk, n.cfg.DataDir) // without a map, no other replica is known
		if membership.Replaceable(m, n.self) && !permanent.Marked(err) {
			n.noteDamage(err)
			err = permanent.Transient(damageError(err, restartAdvice))
		} else {
			err = damageError(err, datadir.DamageAdvice)
		}
	}
	n.base.fatal(err)
}

// noteDamage records corruption that a running node found, so that the next start repairs the data. Corruption that is
// found during startup is repaired immediately, as part of that startup.
func (n *Node) noteDamage(cause error) {
	if !n.ready.Load() {
		return
	}
	if err := datadir.NoteDamage(n.dir, store.DamagedPlace(cause)); err != nil {
		n.log.Warn("failed to record that data is corrupt, so the next start may not repair the data", "err", err)
	}
}

// damageError returns a one-line error with the location of the corruption and the given advice.
func damageError(cause error, advice string) error {
	place := store.DamagedPlace(cause)
	return chat.Plain("run", chat.Corrupt, fmt.Sprintf("stored data is corrupt (%s): %s", place, advice), store.Corrupt(place, nil))
}
