package queries_test

import (
	"context"
	"encoding/base64"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/wire"
)

// slowLeader has applied nothing until a linearizable read has waited for it.
type slowLeader struct {
	*sessiontest.Cluster
	committed *sessiontest.Cluster
}

func (l *slowLeader) Read(ctx context.Context, req []byte) ([]byte, error) {
	if h, _, _ := fsm.CutReadHeader(req); h.Level == wire.Linearizable {
		l.Cluster = l.committed
	}
	return l.Cluster.Read(ctx, req)
}

func TestLogsOfKeysHaveAllThatIsCommitted(t *testing.T) {
	t.Parallel()
	committed := sessiontest.New(t)
	begin := conv.Statement{Text: base64.RawURLEncoding.EncodeToString(slices.Concat([]byte{1}, make([]byte, 112), []byte{1, 0, 0}))}
	req := new(wire.KeysRequest)
	for _, u := range []chat.UserID{"ann", "bob"} {
		committed.Must(t, conv.Key{Conv: chat.KeyLogID(u), Sender: u, Device: "d", ClientID: sessiontest.ID(1), Statement: begin})
		req.Of = append(req.Of, wire.KeysOf{Conv: chat.KeyLogID(u)})
	}
	rep, err := queries.FetchFor(t.Context(), &slowLeader{sessiontest.New(t), committed}, &auth.Principal{User: "ann"}, req)
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range rep.Logs {
		if len(l.Entries) != 2 {
			t.Errorf("got %+v, want its beginning and a statement", l)
		}
	}
}
