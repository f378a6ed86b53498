package netlab

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"sync"
	"time"

	"github.com/florianl/go-nfqueue/v2"
)

// queueLenMax limits the packets queued in the kernel. Further packets are dropped, as on a saturated link.
const queueLenMax = 4096

// delays answers the packet queue of one host.
type delays struct {
	nf     *nfqueue.Nfqueue
	cancel context.CancelFunc

	mu      sync.Mutex
	rnd     *rand.Rand
	closed  bool
	pending sync.WaitGroup
}

// Delay holds each packet that arrives at the host for base plus a random share
// of jitter, which reorders packets, and loses a share of them (0 to 1). It
// replaces an earlier delay.
func (h *Host) Delay(base, jitter time.Duration, loss float64, seed uint64) error {
	h.stopDelay()
	d := &delays{rnd: rand.New(rand.NewPCG(seed, 2))}
	target, err := h.openQueue(d, func(id uint32) { d.take(id, base, jitter, loss) })
	if err != nil {
		return err
	}
	h.mu.Lock()
	h.delays = d
	h.mu.Unlock()
	return h.run("iptables", append([]string{"-A", "INPUT", "!", "-i", "lo"}, target...)...)
}

// Distance holds the packets from other hosts for a constant time, and keeps their order. It is no fault, so [Lab.Heal] leaves it.
func (h *Host) Distance(oneWay time.Duration, from ...*Host) error {
	d := new(delays)
	target, err := h.openQueue(d, func(id uint32) {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.after(oneWay, func() { _ = d.nf.SetVerdictBatch(id, nfqueue.NfAccept) }) // also releases earlier packets, whose timers may be late
	})
	if err != nil {
		return err
	}
	h.mu.Lock()
	h.distances = append(h.distances, d)
	h.mu.Unlock()
	for _, other := range from {
		if err := h.run("iptables", append([]string{"-t", "mangle", "-A", "INPUT", "-s", other.Addr.String()}, target...)...); err != nil {
			return err
		}
	}
	return nil
}

// openQueue connects d to a new packet queue, and returns the arguments with which an iptables rule sends packets there.
func (h *Host) openQueue(d *delays, arrived func(id uint32)) (target []string, err error) {
	h.mu.Lock()
	queue := h.queue
	h.queue++
	h.mu.Unlock()
	d.nf, err = nfqueue.Open(&nfqueue.Config{
		NetNS: int(h.file.Fd()), NfQueue: queue, MaxPacketLen: 64, MaxQueueLen: queueLenMax,
		Copymode: nfqueue.NfQnlCopyPacket, WriteTimeout: time.Second,
	})
	if err != nil {
		return nil, fmt.Errorf("packet queue %d of %s: %w", queue, h.Name, err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	d.cancel = cancel
	verdict := func(a nfqueue.Attribute) int {
		if a.PacketID != nil {
			arrived(*a.PacketID)
		}
		return 0
	}
	if err := d.nf.RegisterWithErrorFunc(ctx, verdict, func(error) int { return 0 }); err != nil {
		cancel()
		return nil, errors.Join(fmt.Errorf("packet queue %d of %s: %w", queue, h.Name, err), d.nf.Close())
	}
	return []string{"-j", "NFQUEUE", "--queue-num", strconv.Itoa(int(queue)), "--queue-bypass"}, nil
}

func (d *delays) take(id uint32, base, jitter time.Duration, loss float64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.closed {
		return
	}
	if d.rnd.Float64() < loss {
		_ = d.nf.SetVerdict(id, nfqueue.NfDrop) // a lost verdict is a lost packet
		return
	}
	wait := base
	if jitter > 0 {
		wait += time.Duration(d.rnd.Int64N(int64(jitter)))
	}
	d.after(wait, func() { _ = d.nf.SetVerdict(id, nfqueue.NfAccept) })
}

// after calls release later, unless the queue is closed by then. The caller holds d.mu, and so does release.
func (d *delays) after(wait time.Duration, release func()) {
	if d.closed {
		return
	}
	d.pending.Add(1)
	time.AfterFunc(wait, func() {
		defer d.pending.Done()
		d.mu.Lock()
		defer d.mu.Unlock()
		if !d.closed {
			release()
		}
	})
}

// stopDelay lets traffic pass and ends the queue. What was held is lost.
func (h *Host) stopDelay() {
	h.mu.Lock()
	d := h.delays
	h.delays = nil
	h.mu.Unlock()
	if d == nil {
		return
	}
	_ = h.run("iptables", "-F", "INPUT") // bypass covers a rule that stays
	d.close()
}

func (d *delays) close() {
	d.cancel()
	d.mu.Lock()
	d.closed = true
	d.mu.Unlock()
	d.pending.Wait()
	_ = d.nf.Close()
}
