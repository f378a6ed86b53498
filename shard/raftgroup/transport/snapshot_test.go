package transport

import (
	"bytes"
	"context"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// recordingConn keeps what is written to it.
type recordingConn struct {
	net.Conn
	written bytes.Buffer
}

func (c *recordingConn) Write(p []byte) (int, error)    { return c.written.Write(p) }
func (*recordingConn) SetWriteDeadline(time.Time) error { return nil }

// Release 0.7.0 accepts a result only after it has been asked for its rows and has sent them.
func TestUnwantedRowsAreStillRequested(t *testing.T) {
	t.Parallel()
	g := &Group{opts: Options{Install: func(context.Context, Offer) (*raft.InstallSnapshotResponse, error) {
		return &raft.InstallSnapshotResponse{Success: true}, nil
	}}}
	conn, rows := &recordingConn{}, strings.NewReader("rows")
	resp, err := g.receive(t.Context(), &signs{conn: conn}, rows, &raft.InstallSnapshotRequest{Size: rows.Size()}, false)
	if err != nil || !resp.Success {
		t.Fatalf("receive = %+v, %v", resp, err)
	}
	if got := conn.written.String(); got != string(signGo) || rows.Len() > 0 {
		t.Errorf("the receiver has sent %q, and has left %d bytes unread", got, rows.Len())
	}
}
