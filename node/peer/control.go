package peer

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/shard"
)

// A unary call is rare: it and its answer are JSON.
type controlCall struct {
	Op      string        `json:"op"` // join, attach, frontends, map, status, change, position, recall, progress, clock
	Cluster string        `json:"cluster,omitempty"`
	To      shard.NodeID  `json:"to,omitempty"`
	Token   string        `json:"token,omitempty"`
	Node    []byte        `json:"node,omitempty"`   // shard.Node.Append: who joins or attaches, or who asks for the status and shows itself
	Secret  string        `json:"secret,omitempty"` // of who joins, as Identity has it
	Change  *shard.Change `json:"change,omitempty"`
	Group   shard.GroupID `json:"group,omitempty"` // whose position
	Kind    string        `json:"kind,omitempty"`  // of what is recalled
	Arg     int64         `json:"arg,omitempty"`

	Progress  json.RawMessage `json:"progress,omitempty"`  // of a backup
	Padding   string          `json:"padding,omitempty"`   // returned with the clock
	Signature []byte          `json:"signature,omitempty"` // of the caller's map; see [shard.Chunked]
}

type controlAnswer struct {
	Fail      []byte            `json:"fail,omitempty"` // appendFail
	Map       []byte            `json:"map,omitempty"`
	Delta     []byte            `json:"delta,omitempty"` // replaces Map if the call has a signature
	Status    *shard.NodeStatus `json:"status,omitempty"`
	Nodes     [][]byte          `json:"nodes,omitempty"`  // each shard.Node.Append, for who has shown itself
	Secret    string            `json:"secret,omitempty"` // as Identity has it, for the same
	Position  uint64            `json:"position,omitempty"`
	Frontends []byte            `json:"frontends,omitempty"` // see [Directory]
	Recalled  json.RawMessage   `json:"recalled,omitempty"`

	Clock   clustertime.Reading `json:"clock,omitzero"`
	Padding string              `json:"padding,omitempty"`
}

const (
	opJoin      = "join"
	opAttach    = "attach"
	opFrontends = "frontends"
	opPosition  = "position"
	opRecall    = "recall"
	opProgress  = "progress"
	opClock     = "clock"
	opMap       = "map"
	opStatus    = "status"
	opChange    = "change"
)

func (s *Server) control(ctx context.Context, in []byte) (*frame, error) {
	s.requests[requestControl].Add(1)
	var out controlAnswer
	select {
	case s.controls <- struct{}{}:
		defer func() { <-s.controls }()
		if err := s.serveControl(ctx, in, &out); err != nil {
			out = controlAnswer{Fail: appendFail(nil, err)}
		}
	default:
		out.Fail = appendFail(nil, chat.E("control", chat.Busy, "too many concurrent control requests: try again later", nil))
	}
	b, err := json.Marshal(&out)
	if err != nil {
		return nil, err
	}
	return &frame{out: &b}, nil
}

func (s *Server) serveControl(ctx context.Context, in []byte, out *controlAnswer) error {
	var call controlCall
	if err := json.Unmarshal(in, &call); err != nil {
		return chat.E("control", chat.Invalid, "malformed control request", err)
	}
	md, _ := metadata.FromIncomingContext(ctx)
	from, err := s.callerOf(ctx, md)
	if err == nil {
		err = from.mayCall(call.Op)
	}
	own := s.deps.Identity.Cluster()
	switch {
	case own == "":
		return chat.E("control", chat.Unavailable, "this node is not part of a cluster yet", nil)
	case err != nil && call.Op != opClock: // the time is public, and a front-end needs it to authenticate
		return err
	case call.Op != opJoin && call.Op != opAttach && call.Cluster != own, call.Cluster != "" && call.Cluster != own:
		return chat.E("control", chat.WrongClust, "this node belongs to another cluster", nil)
	case call.To != "" && call.To != s.deps.Identity.Self:
		return chat.E("control", chat.NotFound, "the request reached the wrong node: this address now belongs to a different node", nil)
	}
	var m *shard.Map
	switch call.Op {
	case opAttach:
		var n shard.Node
		if n, err = shard.DecodeNode(call.Node); err != nil || !from.frontend {
			return chat.E("attach", chat.Invalid, "malformed request from a front-end to connect to the cluster", err)
		}
		m, err = s.deps.Control.Attach(ctx, n)
	case opJoin:
		var n shard.Node
		if n, err = shard.DecodeNode(call.Node); err != nil {
			return chat.E("join", chat.Invalid, "malformed node description in the join request", err)
		}
		m, err = s.deps.Control.Join(ctx, Join{Token: call.Token, Node: n, Secret: call.Secret})
	case opFrontends:
		if s.deps.Frontends != nil {
			out.Frontends = s.deps.Frontends.Listing()
		}
	case opClock:
		out.Clock, out.Padding = s.deps.Clock(), call.Padding
		return nil
	case opMap:
		m, err = s.deps.Control.Map(ctx)
	case opStatus:
		var st shard.NodeStatus
		if st, err = s.deps.Control.Status(ctx); err == nil {
			err = s.meet(&call, out)
		}
		out.Status = &st
	case opChange:
		if call.Change == nil {
			return chat.E("control", chat.Invalid, "the request to change the cluster does not specify which change to make", nil)
		}
		err = s.deps.Control.Change(ctx, *call.Change)
	case opPosition:
		if s.deps.Copies == nil {
			return chat.E("control", chat.UnknownType, "this node does not serve backup snapshots", nil)
		}
		out.Position, err = s.deps.Copies.Position(ctx, call.Group)
	case opProgress:
		if s.deps.Archives == nil {
			return chat.E("control", chat.UnknownType, "this node does not track the progress of backups", nil)
		}
		err = s.deps.Archives.Progressed(call.Progress)
	case opRecall:
		if s.deps.Recall == nil {
			return chat.E("control", chat.UnknownType, "this node does not record monitoring history", nil)
		}
		out.Recalled, err = s.deps.Recall(call.Kind, call.Arg)
	default:
		return chat.E("control", chat.UnknownType, "this node's version does not support the control request: upgrade the node", nil)
	}
	if m != nil && call.Signature != nil {
		out.Delta = s.served.delta(m, call.Signature)
	} else if m != nil {
		out.Map = m.Append(nil)
	}
	return err
}

// invoke makes a unary call on cc.
func invoke(ctx context.Context, cc *grpc.ClientConn, call *controlCall) (out controlAnswer, err error) {
	b, err := json.Marshal(call)
	if err != nil {
		return out, err
	}
	in := frame{owned: true}
	if err := cc.Invoke(ctx, methodControl, &frame{out: &b}, &in); err != nil {
		return out, chat.E("control", chat.Unavailable, "the other node did not respond", unanswered{err})
	}
	if err := json.Unmarshal(in.in, &out); err != nil {
		return out, errAnswer(err)
	}
	if out.Fail == nil {
		return out, nil
	}
	fault, err := readFail(out.Fail)
	if err != nil {
		return out, errAnswer(err)
	}
	return out, fault
}

// ErrUnanswered is in the errors of calls that nobody has answered; see [Diagnose].
var ErrUnanswered = errors.New("no response from the other node")

type unanswered struct{ error }

func (u unanswered) Is(target error) bool { return target == ErrUnanswered }
func (u unanswered) Unwrap() error        { return u.error }

func errAnswer(cause error) error {
	return chat.E("control", chat.Internal, "cannot decode the other node's response", cause)
}

// JoinAt asks the node at addr to let this node join, and gives the cluster's
// map. cluster is the id that this node belongs to already, "" for none.
func JoinAt(ctx context.Context, dial Dialer, addr, cluster string, j Join) (*shard.Map, error) {
	return mapOf(invokeAt(ctx, dial, addr, &controlCall{Op: opJoin, Cluster: cluster, Token: j.Token, Node: j.Node.Append(nil), Secret: j.Secret}))
}

// invokeAt makes a unary call over a connection of its own.
func invokeAt(ctx context.Context, dial Dialer, addr string, call *controlCall) (controlAnswer, error) {
	cc, _, err := newConn(dial, addr, &bytePool{}, DefaultConfig().ReconnectMax)
	if err != nil {
		return controlAnswer{}, err
	}
	defer cc.Close() //nolint:errcheck // a connection that is not used any more
	return invoke(ctx, cc, call)
}

func mapOf(out controlAnswer, err error) (*shard.Map, error) {
	if err != nil {
		return nil, err
	}
	return shard.Decode(out.Map)
}

// newConn makes a connection that gRPC opens when it is used and keeps open.
func newConn(dial Dialer, addr string, pool *bytePool, pauseMax time.Duration) (*grpc.ClientConn, *wireHolder, error) {
	wire := newWireHolder(dial)
	opts := []grpc.DialOption{
		grpc.WithTransportCredentials(insecure.NewCredentials()), // dial does TLS, where it is wanted
		grpc.WithDefaultCallOptions(grpc.ForceCodecV2(rawCodec{pool}),
			grpc.MaxCallRecvMsgSize(responseBytesMax), grpc.MaxCallSendMsgSize(frameBytesMax)),
		grpc.WithInitialWindowSize(windowBytes), grpc.WithInitialConnWindowSize(windowBytes),
		grpc.WithWriteBufferSize(socketBytes), grpc.WithReadBufferSize(readBytes),
		grpc.WithConnectParams(connectParams(pauseMax)),
		grpc.WithDisableServiceConfig(), grpc.WithDisableRetry(), grpc.WithNoProxy(),
		grpc.WithContextDialer(wire.open),
	}
	cc, err := grpc.NewClient("passthrough:///"+addr, opts...)
	if err != nil {
		return nil, nil, chat.E("connect", chat.Invalid, "malformed peer address", err)
	}
	return cc, wire, nil
}
