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

// Archives is the node's support for continuous backups. This package passes the JSON requests through without parsing
// them.
type Archives interface {
	// ServeLog writes a segment of a local replica's Raft log. Each write must fit into one frame.
	ServeLog(ctx context.Context, request []byte, to io.Writer) error
	// Progressed records a progress report from a backup.
	Progressed(progress []byte) error
}

func (s *Server) serveLog(st grpc.ServerStream) error {
	if s.deps.Archives == nil {
		return status.Error(codes.Unimplemented, "this node does not serve Raft logs for backups")
	}
	return s.serveBytes(st, s.deps.Archives.ServeLog)
}

// Log calls [Archives.ServeLog] on another node and writes the result, with the same streaming behavior as [Pool.Copy].
func (p *Pool) Log(ctx context.Context, node shard.NodeID, request any, to io.Writer) error {
	return p.fetchBytes(ctx, node, methodLog, request, to)
}

// Progressed calls [Archives.Progressed] on another node. A node whose version does not support this call responds with
// the error code unknown_type.
func (p *Pool) Progressed(ctx context.Context, node shard.NodeID, progress json.RawMessage) error {
	_, err := p.control(ctx, node, &controlCall{Op: opProgress, Progress: progress})
	return err
}
