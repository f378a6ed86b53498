package peer

import (
	"context"
	"encoding/json"
	"io"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/chatnode/chatnode/shard"
)

// Archives is what a node does for backups that follow. The requests are JSON that this package does not look into.
type Archives interface {
	// ServeLog writes a piece of the log of a local replica, in writes that fit into a frame.
	ServeLog(ctx context.Context, request []byte, to io.Writer) error
	// Progressed takes the word of a backup about how far it is.
	Progressed(progress []byte) error
}

func (s *Server) serveLog(st grpc.ServerStream) error {
	if s.deps.Archives == nil {
		return status.Error(codes.Unimplemented, "this node does not serve Raft logs for backups")
	}
	return s.serveBytes(st, s.deps.Archives.ServeLog)
}

// Log writes what [Archives.ServeLog] of another node gives, in the manner of [Pool.Copy].
func (p *Pool) Log(ctx context.Context, node shard.NodeID, request any, to io.Writer) error {
	return p.fetchBytes(ctx, node, methodLog, request, to)
}

// Progressed calls [Archives.Progressed] of another node. One of a release without it answers unknown_type.
func (p *Pool) Progressed(ctx context.Context, node shard.NodeID, progress json.RawMessage) error {
	_, err := p.control(ctx, node, &controlCall{Op: opProgress, Progress: progress})
	return err
}
