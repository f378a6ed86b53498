package transport

import (
	"bufio"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/shard"
)

const (
	snapshotIdle     = 15 * time.Second // a stream that stands still this long is over
	snapshotTick     = time.Second      // a receiver that is busy says so this often
	snapshotChunk    = 256 << 10
	snapshotHeadMax  = 64 << 10
	snapshotBytesMax = 1 << 44
	inventoryMax     = 16 << 20
)

// What a receiver says while the sender waits.
const (
	signBusy   = 'w'
	signGo     = 'g' // for tables, followed by length u32 ‖ the receiver's inventory
	signResult = 'r'
)

// TableSender is a snapshot that consists of table files. It leaves out those that the receiver's inventory lists.
type TableSender interface {
	SendTables(ctx context.Context, inventory []byte, to io.Writer) error
}

// Offer is a snapshot that a peer is ready to send.
type Offer struct {
	Request *raft.InstallSnapshotRequest
	Tables  bool
	// Open asks for the stream, at most once. The inventory is for a [TableSender]. A stream of tables does not end with io.EOF.
	Open func(inventory []byte) (io.Reader, error)
	// Pass makes Raft install a snapshot that has been received. Raft reads a single byte in its place.
	Pass func() (*raft.InstallSnapshotResponse, error)
}

// snapshotHead opens a stream: length u32 ‖ group u32 ‖ version u32 ‖ term u64 ‖
// index u64 ‖ index term u64 ‖ size u64 ‖ configuration index u64 ‖ configuration.
func encodeSnapshotHead(g shard.GroupID, m *raft.InstallSnapshotRequest) []byte {
	be := binary.BigEndian
	b := be.AppendUint32(make([]byte, 4, 128), uint32(g))
	b = be.AppendUint32(b, uint32(m.SnapshotVersion))
	for _, v := range []uint64{m.Term, m.LastLogIndex, m.LastLogTerm, uint64(m.Size), m.ConfigurationIndex} {
		b = be.AppendUint64(b, v)
	}
	b = append(b, m.Configuration...)
	be.PutUint32(b, uint32(len(b)-4))
	return b
}

// readSized reads length u32 ‖ bytes.
func readSized(r io.Reader, most uint32) ([]byte, error) {
	var n [4]byte
	if _, err := io.ReadFull(r, n[:]); err != nil {
		return nil, err
	}
	size := binary.BigEndian.Uint32(n[:])
	if size > most {
		return nil, fmt.Errorf("a snapshot header or inventory of %d bytes exceeds the limit of %d: %w", size, most, errFrame)
	}
	b := make([]byte, size)
	_, err := io.ReadFull(r, b)
	return b, err
}

func readSnapshotHead(r io.Reader, from shard.NodeID) (shard.GroupID, *raft.InstallSnapshotRequest, error) {
	b, err := readSized(r, snapshotHeadMax)
	if err != nil {
		return 0, nil, err
	}
	return decodeSnapshotHead(b, from)
}

func decodeSnapshotHead(b []byte, from shard.NodeID) (shard.GroupID, *raft.InstallSnapshotRequest, error) {
	c := flat.Cursor[[]byte]{Rest: b}
	g := shard.GroupID(c.BigEndian(4))
	m := &raft.InstallSnapshotRequest{RPCHeader: header(from)}
	m.Leader = m.Addr
	m.SnapshotVersion = raft.SnapshotVersion(c.BigEndian(4))
	m.Term, m.LastLogIndex, m.LastLogTerm = c.BigEndian(8), c.BigEndian(8), c.BigEndian(8)
	size := c.BigEndian(8)
	m.ConfigurationIndex = c.BigEndian(8)
	m.Configuration = c.Take(len(c.Rest))
	if c.Bad || size > snapshotBytesMax || m.SnapshotVersion != 1 || !validConfiguration(m.Configuration) {
		return 0, nil, fmt.Errorf("invalid snapshot header: %w", errFrame)
	}
	m.Size = int64(size)
	return g, m, nil
}

// InstallSnapshot implements raft.Transport on a connection of its own.
func (g *Group) InstallSnapshot(
	id raft.ServerID, _ raft.ServerAddress, m *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader,
) error {
	if g.deposed(m.Term) {
		return raft.ErrLeadershipLost
	}
	to := shard.NodeID(id)
	p, err := g.hub.peer(to)
	if err != nil {
		return err
	}
	for err := g.await(p); err != nil; err = g.await(p) {
		if !errors.Is(err, errUnreachable) || !g.opts.Wanted(to) {
			return err
		}
	}
	g.installing(to, m.LastLogIndex)
	defer g.installing(to, 0)
	if err := g.awaitPrelude(p); err != nil {
		return err
	}
	conn, err := g.hub.dial(g.ctx, to, dialTimeoutMax)
	if err != nil {
		return err
	}
	defer conn.Close() // the stream is over either way
	stop := context.AfterFunc(g.ctx, func() { _ = conn.Close() })
	defer stop()
	purpose := byte(purposeSnapshot)
	if _, ok := data.(TableSender); ok {
		purpose = purposeTables
	}
	_, release, err := g.hub.handshake(g.ctx, conn, to, purpose)
	if err != nil {
		return err
	}
	defer release()
	if _, err := conn.Write(encodeSnapshotHead(g.id, m)); err != nil {
		return err
	}
	sign, err := awaitSign(conn)
	if err != nil {
		return fmt.Errorf("the peer rejected the snapshot: %w", err)
	}
	if sign == signGo {
		if err := g.stream(conn, data, m.Size); err != nil {
			return err
		}
		if sign, err = awaitSign(conn); err != nil || sign != signResult {
			return fmt.Errorf("the peer did not install the snapshot: %w", cmp.Or(err, errFrame))
		}
	}
	var b [9]byte
	if _, err := io.ReadFull(conn, b[:]); err != nil {
		return err
	}
	*resp = raft.InstallSnapshotResponse{RPCHeader: header(to), Term: binary.BigEndian.Uint64(b[:]), Success: b[8] != 0}
	if resp.Success {
		g.mu.Lock()
		g.ackedLocked(to, m.LastLogIndex)
		g.mu.Unlock()
	}
	return nil
}

// awaitSign waits while the receiver says that it is busy, and returns its next sign.
func awaitSign(conn net.Conn) (byte, error) {
	var b [1]byte
	for {
		if _, err := io.ReadFull(&impatient{conn, conn}, b[:]); err != nil {
			return 0, err
		}
		switch b[0] {
		case signGo, signResult:
			return b[0], nil
		case signBusy:
		default:
			return 0, errFrame
		}
	}
}

// stream sends the tables that the receiver lacks, or else exactly size bytes of rows.
func (g *Group) stream(conn net.Conn, data io.Reader, size int64) error {
	to := &throttled{g, conn, ratelimit.NewBytes(g.hub.cfg.InstallBytesPerSec)}
	if tables, ok := data.(TableSender); ok {
		inventory, err := readSized(&impatient{conn, conn}, inventoryMax)
		if err != nil {
			return err
		}
		return tables.SendTables(g.ctx, inventory, to)
	}
	sent, err := io.CopyBuffer(to, io.LimitReader(data, size), make([]byte, snapshotChunk))
	if sent < size {
		return fmt.Errorf("the snapshot stream ended after %d of %d bytes: %w", sent, size, cmp.Or(err, io.ErrUnexpectedEOF))
	}
	return nil
}

// throttled writes a snapshot at the bounded rate, and ends a stream that stands still.
type throttled struct {
	g    *Group
	conn net.Conn
	rate *ratelimit.Bytes
}

// Write implements [io.Writer].
func (t *throttled) Write(p []byte) (int, error) {
	if t.rate.Wait(t.g.ctx, len(p)) != nil {
		return 0, errGroupClosed
	}
	if err := t.conn.SetWriteDeadline(time.Now().Add(snapshotIdle)); err != nil {
		return 0, err
	}
	return t.conn.Write(p)
}

// serveSnapshot receives one snapshot.
func (h *Hub) serveSnapshot(conn net.Conn, r *bufio.Reader, from shard.NodeID, tables bool) {
	if err := conn.SetReadDeadline(time.Now().Add(snapshotIdle)); err != nil {
		return
	}
	id, m, err := readSnapshotHead(r, from)
	if err != nil {
		h.log.Warn("received an invalid snapshot from a peer", "peer", string(from), "err", err)
		return
	}
	g := h.group(id)
	if g == nil {
		return
	}
	ctx, cancel := context.WithCancel(g.ctx)
	defer cancel()
	stop := context.AfterFunc(g.ctx, func() { _ = conn.Close() })
	defer stop()
	out := &signs{conn: conn}
	var ticking sync.WaitGroup
	ticking.Go(func() { // tells the sender to wait, while anything takes its time
		for mono.Sleep(ctx, snapshotTick) && out.send([]byte{signBusy}) == nil {
		}
		cancel() // a sender that has gone must not keep its place in the queue
	})
	resp, err := g.receive(ctx, out, &impatient{conn, r}, m, tables)
	cancel()
	ticking.Wait()
	if err != nil {
		h.log.Warn("failed to install a snapshot from a peer", "group", uint32(id), "peer", string(from), "index", m.LastLogIndex, "err", err)
		return
	}
	result := binary.BigEndian.AppendUint64([]byte{signResult}, resp.Term)
	_ = out.send(append(result, flag(resp.Success, 1))) // the sender sends again when it has not heard
}

// signs is the receiver's side of the connection, which two goroutines write to.
type signs struct {
	mu   wake.Mutex
	conn net.Conn
}

func (s *signs) send(b []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.conn.SetWriteDeadline(time.Now().Add(snapshotIdle)); err != nil {
		return err
	}
	_, err := s.conn.Write(b)
	return err
}

// receive offers the snapshot to the replica.
func (g *Group) receive(ctx context.Context, out *signs, r io.Reader, m *raft.InstallSnapshotRequest, tables bool) (*raft.InstallSnapshotResponse, error) {
	opened := false
	defer func() {
		if opened {
			g.receiving.Add(-1)
		}
	}()
	open := func(inventory []byte) (io.Reader, error) {
		opened = true
		g.receiving.Add(1)
		if tables {
			return r, out.send(append(binary.BigEndian.AppendUint32([]byte{signGo}, uint32(len(inventory))), inventory...))
		}
		return io.LimitReader(r, m.Size), out.send([]byte{signGo})
	}
	resp, err := g.opts.Install(ctx, Offer{Request: m, Tables: tables, Open: open, Pass: func() (*raft.InstallSnapshotResponse, error) {
		token := *m
		token.Size = 1
		return g.install(&token, strings.NewReader("."))
	}})
	if err != nil || opened || tables {
		return resp, err
	}
	rows, err := open(nil) // a released sender reads the result only after its stream
	if err == nil {
		_, err = io.Copy(io.Discard, rows)
	}
	return resp, err
}

// install hands a snapshot to Raft and waits.
func (g *Group) install(m *raft.InstallSnapshotRequest, data io.Reader) (*raft.InstallSnapshotResponse, error) {
	answer := make(chan raft.RPCResponse, 1)
	select {
	case g.rpcs <- raft.RPC{Command: m, Reader: data, RespChan: answer}:
	case <-g.ctx.Done():
		return nil, errGroupClosed
	}
	select {
	case r := <-answer:
		resp, ok := r.Response.(*raft.InstallSnapshotResponse)
		if r.Error != nil || !ok {
			return nil, fmt.Errorf("install snapshot: %w", r.Error)
		}
		return resp, nil
	case <-g.ctx.Done():
		return nil, errGroupClosed
	}
}

// impatient ends a stream that stands still.
type impatient struct {
	conn net.Conn
	r    io.Reader
}

func (i *impatient) Read(p []byte) (int, error) {
	if err := i.conn.SetReadDeadline(time.Now().Add(snapshotIdle)); err != nil {
		return 0, err
	}
	return i.r.Read(p)
}
