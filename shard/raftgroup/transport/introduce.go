package transport

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// Between two processes with a [Gate], the hello and its answer are followed by notes: length u16 ‖ JSON. The dialing side sends its
// claim and receives a verdict. On a connection for Raft, the accepting side then does the same. A probe has only a verdict.

const (
	noteBytesMax = 8 << 10
	probeTimeout = time.Second            // for the previous process of a peer to show that it still runs
	vetTimeout   = 3 * helloTimeout       // two round trips and a save
	stepPause    = 500 * time.Millisecond // between two saves, each of which syncs the disk
)

// verdict answers a claim. It is zero if the claim is accepted.
type verdict struct {
	Rejected *Rejected `json:"rejected,omitempty"`
	Later    bool      `json:"later,omitempty"` // the node cannot decide now
}

var (
	// ErrNotAdmitted means that a process has the node's ID, but does not take part in Raft (yet).
	ErrNotAdmitted = errors.New("the process has not been admitted to the cluster")
	// ErrOtherNode means that another node listens at the address.
	ErrOtherNode = errors.New("the address belongs to another node")
)

func writeNote(w io.Writer, note any) error {
	b, err := json.Marshal(note)
	if err == nil {
		_, err = w.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(b))), b...))
	}
	return err
}

func readNote(r io.Reader, note any) error {
	var size [2]byte
	if _, err := io.ReadFull(r, size[:]); err != nil {
		return err
	}
	n := binary.BigEndian.Uint16(size[:])
	if n > noteBytesMax {
		return fmt.Errorf("invalid size of %d bytes in handshake: %w", n, errFrame)
	}
	b := make([]byte, n)
	if _, err := io.ReadFull(r, b); err != nil {
		return err
	}
	if json.Unmarshal(b, note) != nil {
		return fmt.Errorf("invalid handshake: %w", errFrame)
	}
	return nil
}

// Check asks the node id at addr whether it would admit this process, and changes nothing there. The error is a *Rejected if it would
// not. If id is this node's own ID, any other process that answers under that ID rejects this one.
func (g *Gate) Check(ctx context.Context, id shard.NodeID, addr string) error {
	return g.ask(ctx, id, addr, purposeCheck)
}

// Introduce is like [Gate.Check], but the node then accepts no other process under this node's ID.
func (g *Gate) Introduce(ctx context.Context, id shard.NodeID, addr string) error {
	return g.ask(ctx, id, addr, purposeIntroduce)
}

func (g *Gate) ask(ctx context.Context, id shard.NodeID, addr string, purpose byte) error {
	conn, _, err := g.call(ctx, id, addr, purpose)
	if err != nil {
		return err
	}
	defer conn.Close() // the verdict is the whole answer
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	return g.present(conn, conn)
}

// probe returns the boot ID of the process that takes part in Raft as the node id at addr.
func (g *Gate) probe(ctx context.Context, id shard.NodeID, addr string) (uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	conn, boot, err := g.call(ctx, id, addr, purposeProbe)
	if err != nil {
		return 0, err
	}
	defer conn.Close() // the verdict is the whole answer
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	var v verdict
	if err = readNote(conn, &v); err == nil && v.Later {
		err = ErrNotAdmitted
	}
	return boot, err
}

// call opens a connection whose purpose only gates know.
func (g *Gate) call(ctx context.Context, id shard.NodeID, addr string, purpose byte) (net.Conn, uint64, error) {
	conn, err := g.cfg.Dial(ctx, addr)
	if err != nil {
		return nil, 0, err
	}
	boot, err := g.greet(ctx, conn, id, purpose)
	if err == nil {
		return conn, boot, nil
	}
	_ = conn.Close() // the handshake's error counts
	if e, ok := errors.AsType[*chat.Error](err); ok {
		switch {
		case e.Code == chat.Invalid, e.Code == chat.WrongClust, e.Code == chat.Unauthenticated && e.Err != nil:
			err = fmt.Errorf("%w: %w", ErrOtherNode, err)
		}
	}
	return nil, 0, err
}

// present sends this process's claim and reads the verdict.
func (g *Gate) present(w io.Writer, r io.Reader) error {
	if err := writeNote(w, g.claim()); err != nil {
		return err
	}
	var v verdict
	switch err := readNote(r, &v); {
	case err != nil:
		return err
	case v.Rejected != nil:
		g.rejected(v.Rejected)
		return v.Rejected
	case v.Later:
		return ErrNotAdmitted
	}
	return nil
}

// hear reads the claim of the process boot and sends the verdict.
func (g *Gate) hear(ctx context.Context, w io.Writer, r io.Reader, id shard.NodeID, boot uint64, commit bool) (p *process, err error) {
	var c claim
	if err := readNote(r, &c); err != nil {
		return nil, err
	}
	if len(c.Lineage) == 0 || c.Lineage.last().Boot != boot || !shard.Printable(c.Peer, shard.AddrBytesMax) {
		return nil, fmt.Errorf("invalid claim in handshake: %w", errFrame)
	}
	if id == g.self {
		err = g.judgeTwin(boot, c)
	} else {
		p, err = g.judge(ctx, id, boot, c, commit)
	}
	rejected, _ := errors.AsType[*Rejected](err)
	return p, errors.Join(err, writeNote(w, verdict{Rejected: rejected, Later: err != nil}))
}

// vet completes the handshake of a connection for Raft, which is closed as soon as another process takes the place of the peer's. Call
// release when the connection has ended. Without a gate, every process is accepted.
func (g *Gate) vet(ctx context.Context, conn net.Conn, r io.Reader, id shard.NodeID, boot uint64, dialed bool) (release func() bool, err error) {
	if g == nil {
		return func() bool { return false }, nil
	}
	hangUp := func() { _ = conn.Close() }
	defer context.AfterFunc(ctx, hangUp)()
	if err := errors.Join(g.await(ctx), conn.SetDeadline(time.Now().Add(vetTimeout))); err != nil {
		return nil, err
	}
	var p *process
	if dialed {
		if err = g.present(conn, r); err == nil {
			p, err = g.hear(ctx, conn, r, id, boot, true)
		}
	} else if p, err = g.hear(ctx, conn, r, id, boot, true); err == nil {
		err = g.present(conn, r)
	}
	if err == nil {
		err = errors.Join(p.ctx.Err(), conn.SetDeadline(time.Time{}))
	}
	if _, ok := errors.AsType[*Rejected](err); ok {
		return nil, ErrNotAdmitted // the advice is for the operator of the rejected process
	} else if err != nil {
		return nil, err
	}
	return context.AfterFunc(p.ctx, hangUp), nil
}

// answer serves a connection whose purpose only gates know. The other side reports what fails.
func (g *Gate) answer(ctx context.Context, conn net.Conn, r io.Reader, m hello) {
	switch {
	case conn.SetDeadline(time.Now().Add(helloTimeout)) != nil:
	case m.purpose == purposeProbe:
		_ = writeNote(conn, verdict{Later: !g.isOpen()})
	default:
		_, _ = g.hear(ctx, conn, r, m.from, m.boot, m.purpose == purposeIntroduce)
	}
}

// logWritten notes that a Raft log has more on disk than before. It does not block.
func (g *Gate) logWritten() {
	if g != nil && !g.written.Swap(true) {
		g.changed.Notify()
	}
}

// keepStepping advances this process's steps after it has written to a Raft log, and tells its peers. They can then recognize an image
// of the disk that was taken before that write. It also saves the steps of peers.
func (h *Hub) keepStepping() {
	g := h.cfg.Gate
	for {
		select {
		case <-h.ctx.Done():
			return
		case <-g.changed:
		}
		step := g.isOpen() && g.written.Swap(false)
		switch err := g.save(step); {
		case err != nil: // Save reports what must stop the node
			g.written.Store(true)
			g.changed.Notify()
		case step:
			steps := g.claim().Lineage.last().Steps
			for _, p := range h.allPeers() {
				p.tellSteps(steps)
			}
		}
		mono.Sleep(h.ctx, stepPause)
	}
}

func (p *peer) tellSteps(steps uint64) {
	p.mu.Lock()
	l := p.link
	p.mu.Unlock()
	if l != nil {
		_ = l.send(kindSteps, 0, steps, true, nil) // the next handshake tells them otherwise
	}
}
