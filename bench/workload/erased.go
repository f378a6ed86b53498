package workload

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/check"
	"github.com/chatnode/chatnode/internal/testkit/filescan"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/wire"
)

// DeleteOld stops the remaining load, and deletes up to count old messages per conversation. Call it after [Workload.Settle].
func (l *Workload) DeleteOld(ctx context.Context, count int) {
	l.stopFeeds()
	_ = l.drain(ctx) // FinalReads reports operations that never return
	for i, conv := range l.convs {
		l.mu.Lock()
		old := slices.DeleteFunc(slices.Clone(l.samples[conv]), func(m *written) bool { return m.erased })
		l.mu.Unlock()
		for _, m := range old[:min(count, len(old))] {
			l.deleteMessage(ctx, i, conv, m)
		}
	}
}

// DeleteRecent deletes a recent message of a conversation, if it has one. It may be called under load.
func (l *Workload) DeleteRecent(ctx context.Context, conv string) {
	if m := l.message(conv, "", 0, true); m != nil {
		l.deleteMessage(ctx, 0, conv, m)
	}
}

// deleteMessage begins with the server that has the index `at`.
func (l *Workload) deleteMessage(ctx context.Context, at int, conv string, m *written) {
	l.mu.Lock()
	m.touched, m.erased = true, true
	l.mu.Unlock()
	op := &check.Op{Kind: check.Amend, Conv: conv, User: m.user, MsgID: client.NewID().String()}
	op.Sum = amendSum(chat.Redact, m.user, op.MsgID, m.seq, "")
	path := fmt.Sprintf("/v1/conversations/%s/messages/%d", conv, m.seq)
	l.insist(ctx, op, at, http.MethodDelete, path, launch.Token(l.c.Secret, m.user, ""), struct{}{})
	if op.Outcome == check.OK {
		l.amended(m, chat.Redact, m.seq, "")
	}
}

// Rest writes nothing for [Config.EraseWithin], after which deleted text must be gone from all disks. It reads at the given interval, and no
// read may wait for a write. It makes no allowance for a busy machine, so it needs virtual time.
func (l *Workload) Rest(ctx context.Context, readEvery time.Duration) []check.Violation {
	const readMax = 2 * time.Second
	var found violations
	for end := time.Now().Add(l.cfg.EraseWithin); time.Now().Before(end) && mono.Sleep(ctx, readEvery); {
		for _, conv := range l.convs {
			op := &check.Op{Kind: check.Read, Conv: conv, User: l.workers[0].user, Device: device, Limit: 1}
			l.read(ctx, l.workers[0].cl, op, wire.Linearizable)
			if took := time.Duration(op.Return - op.Call); op.Outcome != check.OK || took > readMax {
				found.add(RuleLiveness, fmt.Errorf("in an idle cluster, a read of %s takes %v and returns the code %q", conv, took, op.Code))
			}
		}
	}
	found.add(check.KeptText, l.awaitErased(ctx, 0))
	return found
}

// awaitErased waits until no node has deleted text in any file.
func (l *Workload) awaitErased(ctx context.Context, limit time.Duration) error {
	end := time.Now().Add(limit)
	for _, n := range l.c.Nodes() {
		for {
			files, err := l.FilesWithErased(n)
			if err != nil {
				return err
			}
			if len(files) == 0 {
				break
			}
			if !time.Now().Before(end) || ctx.Err() != nil {
				return fmt.Errorf("an erased text is in %q of %s", files, n.Node)
			}
			l.backOff(ctx, time.Second)
		}
	}
	return nil
}

// FilesWithErased lists the files of a node that contain the text of a deleted message.
func (l *Workload) FilesWithErased(n Place) ([]string, error) {
	return filescan.FindFS(n.Data, l.hasErased)
}

// hasErased reports whether the data contains the marker of a deleted message.
func (l *Workload) hasErased(b []byte) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	const length = len(markPrefix) + markDigits
	for {
		i := bytes.Index(b, []byte(markPrefix))
		if i < 0 || len(b) < i+length {
			return false
		}
		if l.gone[string(b[i:i+length])] {
			return true
		}
		b = b[i+len(markPrefix):]
	}
}
