package admin

import (
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/service/authz"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

const (
	tablesAskBytesMax = int64(store.InventoryBytesMax/3*4 + 1024) // the inventory is in base64
	keepAliveInterval = 3 * time.Second
)

// backupTablesRoute declares a download. It is a POST only because of its large request, so it needs the permission of a GET.
func (a *admin) backupTablesRoute() api.Route {
	rule := authz.Role(auth.RoleBackup).ForMethod(http.MethodGet)
	serve := a.serveUpTo(tablesAskBytesMax, a.guard(rule, a.backupTables))
	return api.Route{Methods: []string{http.MethodPost}, Path: BackupPath + "/:group", Rule: rule, Handler: serve, Always: true}
}

func (a *admin) backupTables(w http.ResponseWriter, r *http.Request) error {
	var ask tail.TablesAsk
	if err := decodeStrict(r, &ask, `{"source": "n1"}`); err != nil {
		return err
	}
	if _, err := store.DecodeInventory(ask.Have); err != nil {
		return chat.E("backup", chat.Invalid, "the list of tables in the field have is invalid: use chatnode backup to call this endpoint", err)
	}
	if a.Router.Level() < fsm.Level8 { // this node may be the last to learn of an upgrade
		return chat.E("backup", chat.Unavailable, "a backup of table files requires feature level 8: run chatnode upgrade --finalize", nil)
	}
	return a.streamGroup(w, r, func(g shard.GroupID, stream *responseStream) error {
		return a.Copies.CollectTables(r.Context(), g, ask, writer(func(p []byte) (int, error) {
			n, err := stream.Write(p)
			if err == nil {
				err = stream.controller.Flush() // a keep-alive byte must not wait in a buffer
			}
			return n, err
		}), stream.interrupt)
	})
}

// CollectTables is like [Copies.Collect], but writes the response to a [tail.TablesAsk].
func (c *Copies) CollectTables(ctx context.Context, g shard.GroupID, ask tail.TablesAsk, to io.Writer, release func()) error {
	choose := func(reachable []shard.NodeID) []shard.NodeID {
		if group, ok := c.Router.Map().Group(g); ok && slices.Contains(group.Replicas, ask.Source) {
			return []shard.NodeID{ask.Source}
		}
		if at := slices.Index(reachable, ask.Avoid); at >= 0 {
			return slices.Concat(reachable[:at], reachable[at+1:], reachable[at:at+1])
		}
		return reachable
	}
	return c.collect(ctx, g, to, release, choose, func(ctx context.Context, id shard.NodeID, after uint64, to io.Writer) error {
		if id == c.Self {
			return c.CopyTables(ctx, g, after, ask.Have, to)
		}
		return c.Pool.CopyTables(ctx, id, g, after, ask.Have, to)
	})
}

// CopyTables implements [peer.Copies].
func (c *Copies) CopyTables(ctx context.Context, g shard.GroupID, after uint64, have []byte, to io.Writer) error {
	inventory, err := store.DecodeInventory(have)
	if err != nil {
		return err
	}
	return c.serve(ctx, g, after, func(ctx context.Context) error {
		if _, err := io.WriteString(to, string(c.Self)+"\n"); err != nil {
			return err
		}
		snap, err := c.openTables(ctx, g, to)
		if errors.Is(err, store.ErrRowsOnly) {
			return c.sendRows(ctx, g, to)
		}
		if err != nil {
			return err
		}
		o := store.SendOptions{Have: inventory, Within: c.copyWithin()}
		return errors.Join(snap.Send(ctx, to, o), snap.Close())
	})
}

// openTables returns tables that contain no text that was deleted before the call. Rewriting them can take long, so it writes zero bytes
// in the meantime, which readers skip.
func (c *Copies) openTables(ctx context.Context, g shard.GroupID, to io.Writer) (*store.TableSnapshot, error) {
	var keeping sync.WaitGroup
	defer keeping.Wait()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	keeping.Go(func() {
		for mono.Sleep(ctx, keepAliveInterval) {
			if _, err := to.Write([]byte{0}); err != nil {
				cancel(err)
			}
		}
	})
	// Other purges wait for this one, so it may be stretched no longer than they are.
	if err := c.Host.CompactErased(ctx, g, min(c.copyWithin(), c.EraseWithin/16)); err != nil {
		return nil, err
	}
	return c.Host.Tables(g, tail.SurveyedRows(g)...)
}
