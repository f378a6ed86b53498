package peer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/stall"
	"github.com/chatnode/chatnode/shard"
)

// Copies serves snapshots of local replicas to other nodes.
type Copies interface {
	// Position returns the log index that a snapshot must include to contain every write acknowledged before the call.
	// This node must be the leader of g.
	Position(ctx context.Context, g shard.GroupID) (index uint64, err error)
	// Copy writes a snapshot of Raft group g that includes the log entry at the index `after`. It stops when ctx is canceled.
	Copy(ctx context.Context, g shard.GroupID, after uint64, to io.Writer) error
	// CopyTables is like Copy, but writes the response to a tail.TablesAsk whose inventory is `have`.
	CopyTables(ctx context.Context, g shard.GroupID, after uint64, have []byte, to io.Writer) error
}

// copyCall requests a snapshot of a Raft group. The first byte of each response message indicates whether the rest is
// snapshot data or a final error.
type copyCall struct {
	Group shard.GroupID `json:"group"`
	After uint64        `json:"after"`
	Have  []byte        `json:"have,omitempty"` // only for methodTables
}

const (
	copyBytes byte = 1
	copyFail  byte = 2 // followed by an error encoded with appendFail
)

// tablesCallBytesMax limits a [copyCall] with an inventory, which is sent in several messages.
const tablesCallBytesMax = 20 << 20

// copyStall is how long a snapshot stream may stall before it is aborted. There is no limit on its total duration.
const copyStall = time.Minute

func (s *Server) serveCopy(st grpc.ServerStream, tables bool) error {
	if s.deps.Copies == nil {
		return status.Error(codes.Unimplemented, "this node does not serve backup snapshots")
	}
	receive := receiveOne
	if tables {
		receive = receivePieces
	}
	return s.serveRequest(st, receive, func(ctx context.Context, request []byte, to io.Writer) error {
		var call copyCall
		if json.Unmarshal(request, &call) != nil || call.Group > shard.GroupsMax {
			return chat.E("copy", chat.Invalid, "malformed request for a backup snapshot", nil)
		}
		if tables {
			return s.deps.Copies.CopyTables(ctx, call.Group, call.After, call.Have, to)
		}
		return s.deps.Copies.Copy(ctx, call.Group, call.After, to)
	})
}

// serveBytes streams the output of the function `answer` to the peer. It aborts if the peer reads nothing for the
// duration copyStall. If `answer` is still running when serveBytes returns, the next write by `answer` fails.
func (s *Server) serveBytes(st grpc.ServerStream, answer func(ctx context.Context, request []byte, to io.Writer) error) error {
	return s.serveRequest(st, receiveOne, answer)
}

func receiveOne(st grpc.ServerStream) ([]byte, error) {
	in := frame{owned: true}
	err := st.RecvMsg(&in)
	return in.in, err
}

// receivePieces reads a request that may exceed the size of a message.
func receivePieces(st grpc.ServerStream) (request []byte, _ error) {
	for len(request) <= tablesCallBytesMax {
		piece, err := receiveOne(st)
		if errors.Is(err, io.EOF) {
			return request, nil
		}
		if err != nil {
			return nil, err
		}
		request = append(request, piece...)
	}
	return nil, status.Error(codes.ResourceExhausted, "the list of tables is too long")
}

func (s *Server) serveRequest(
	st grpc.ServerStream, receive func(grpc.ServerStream) ([]byte, error), answer func(ctx context.Context, request []byte, to io.Writer) error,
) error {
	if from, err := s.admit(st); err != nil {
		return err
	} else if from.frontend {
		return status.Error(codes.PermissionDenied, errFrontend().Error())
	}
	request, err := receive(st)
	if err != nil {
		return err
	}
	s.requests[requestCopy].Add(1)
	ctx, watchdog := stall.Watch(st.Context(), copyStall, status.Error(codes.DeadlineExceeded, "the transfer stalled because the receiver stopped reading"))
	defer watchdog.Stop()
	ended := make(chan error, 1)
	go func() { // a blocked send returns only when the handler does
		ended <- answer(ctx, request, writerFunc(func(p []byte) error {
			watchdog.Progress()
			return s.sendCopy(st, copyBytes, p)
		}))
	}()
	select {
	case err := <-ended:
		if err != nil {
			return s.sendCopy(st, copyFail, appendFail(nil, err))
		}
		return nil
	case <-ctx.Done():
		if st.Context().Err() != nil {
			<-ended //nolint:errcheck // the receiver has gone, so no send blocks and the result no longer matters
		}
		return context.Cause(ctx)
	}
}

func (s *Server) sendCopy(st grpc.ServerStream, kind byte, p []byte) error {
	b := s.pool.Get(0)
	*b = append(append(*b, kind), p...)
	return st.SendMsg(&frame{out: b})
}

// writerFunc adapts a function to [io.Writer]. The function must either write all of p or return an error.
type writerFunc func(p []byte) error

// Write implements [io.Writer].
func (f writerFunc) Write(p []byte) (int, error) {
	if err := f(p); err != nil {
		return 0, err
	}
	return len(p), nil
}

// Position calls [Copies.Position] on the node that leads g.
func (p *Pool) Position(ctx context.Context, node shard.NodeID, g shard.GroupID) (index uint64, err error) {
	out, err := p.control(ctx, node, &controlCall{Op: opPosition, Group: g})
	return out.Position, err
}

// Copy streams a snapshot from another node's [Copies]. It uses a dedicated connection, so that it does not delay other
// traffic. It fails when ctx is canceled or no data arrives for one minute.
func (p *Pool) Copy(ctx context.Context, node shard.NodeID, g shard.GroupID, after uint64, to io.Writer) error {
	return p.fetchBytes(ctx, node, methodCopy, copyCall{Group: g, After: after}, to)
}

// CopyTables is like [Pool.Copy] for [Copies.CopyTables].
func (p *Pool) CopyTables(ctx context.Context, node shard.NodeID, g shard.GroupID, after uint64, have []byte, to io.Writer) error {
	return p.fetchBytes(ctx, node, methodTables, copyCall{Group: g, After: after, Have: have}, to)
}

func (p *Pool) fetchBytes(ctx context.Context, node shard.NodeID, method string, request any, to io.Writer) error {
	addr := p.address(node)
	if addr == "" {
		return errDown(node)
	}
	cc, _, err := newConn(p.deps.Dial, addr, &p.pool, p.cfg.ReconnectMax)
	if err != nil {
		return err
	}
	defer cc.Close() //nolint:errcheck // the connection is no longer used
	ctx, watchdog := stall.Watch(ctx, copyStall, errStalled)
	defer watchdog.Stop()
	st, err := cc.NewStream(p.outgoing(ctx, node), &grpc.StreamDesc{ServerStreams: true, ClientStreams: method == methodTables}, method)
	if err != nil {
		return copyLost(ctx, node, err)
	}
	call, err := json.Marshal(request)
	if err != nil {
		return err
	}
	for piece := range slices.Chunk(call, frameBytesSoft) { // only a request for tables can have more than one
		if err = st.SendMsg(&frame{out: new(slices.Clone(piece))}); err != nil { // the pool takes over the buffer
			break
		}
	}
	if errors.Is(err, io.EOF) { // the node has ended the call, and RecvMsg returns its reason
		err = nil
	}
	if err := errors.Join(err, st.CloseSend()); err != nil {
		return copyLost(ctx, node, err)
	}
	var in frame
	defer in.free()
	for {
		switch err := st.RecvMsg(&in); {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return copyLost(ctx, node, err)
		}
		watchdog.Pause() // time spent in a slow writer does not count as a stall
		if err := takeCopy(in.in, to); err != nil {
			return err
		}
		in.free()
		watchdog.Progress()
	}
}

var errStalled = errors.New("the transfer stalled: no data received for one minute")

func takeCopy(b []byte, to io.Writer) error {
	if len(b) == 0 || b[0] != copyBytes && b[0] != copyFail {
		return errAnswer(errFrame)
	}
	if b[0] == copyBytes {
		_, err := to.Write(b[1:])
		return err
	}
	fault, err := readFail(b[1:])
	if err != nil {
		return errAnswer(err)
	}
	return fault
}

// copyLost returns the error to report for an interrupted stream.
func copyLost(ctx context.Context, node shard.NodeID, err error) error {
	if cause := context.Cause(ctx); cause != nil {
		err = cause
	}
	return chat.E("copy", chat.Unavailable, fmt.Sprintf("the data stream from node %s was interrupted", node), err)
}
