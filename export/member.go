package export

import (
	"context"
	"encoding/hex"
	"io"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/merkle"
	"github.com/chatnode/chatnode/sealed"
	"github.com/chatnode/chatnode/wire"
)

// Device provides access to private conversations through one of a member's devices. The Client type of package
// client implements it.
type Device interface {
	Welcome() wire.WelcomeBody                                                 // returns the user and cluster of the connection
	KeyLog(ctx context.Context, conv chat.ConvID) ([]chat.Entry, error)        // returns the key and membership entries of conv
	Proof(ctx context.Context, req wire.ProofRequest) (wire.ProofReply, error) // returns a Merkle proof
	Disclose(ctx context.Context, e *chat.Entry) (string, error)               // returns the decrypted and signed payload of e
}

// Member exports private conversations from a member's device. Both fields are required.
type Member struct {
	Device Device           // the member's connected client
	Now    func() time.Time // returns the time for the header, such as time.Now
}

// clearWriter writes a member's plaintext export.
type clearWriter struct {
	*writer
	device Device
	file   *clearFile
}

// Private exports entries of the private conversation conv in plaintext, together with the key logs and signatures
// that prove who wrote them. The iterator `entries` must yield entries that the device has decrypted, in ascending
// order. Entries that are added to the conversation after the export starts are omitted.
func (m *Member) Private(ctx context.Context, to io.Writer, conv chat.ConvID, entries iter.Seq2[chat.Entry, error]) (Summary, error) {
	if !chat.IsPrivate(conv) {
		return Summary{}, chat.E(op, chat.Invalid, "this conversation is not private (end-to-end encrypted)", nil)
	}
	// Read the tree, then the conversation's keys, then the users' key logs. In this order, each read includes
	// everything that the previous one refers to.
	now, err := m.Device.Proof(ctx, wire.ProofRequest{Header: wire.Header{Conv: conv}, FromSize: 1})
	if err != nil {
		return Summary{}, err
	}
	keys, err := m.Device.KeyLog(ctx, conv)
	if err != nil {
		return Summary{}, err
	}
	keys = slices.DeleteFunc(keys, func(e chat.Entry) bool { return e.Seq > now.Size })
	hello := m.Device.Welcome()
	w := &clearWriter{device: m.Device, writer: begin(to, Header{Format: clearVersion, Cluster: hello.Cluster, Time: m.Now(), Conv: conv, By: hello.User})}
	w.file = newClearFile(&w.Summary)
	if err := w.users(ctx, keys); err != nil {
		return Summary{}, err
	}
	for i := range keys {
		w.put(w.file.key(&keys[i]))
	}
	w.put(w.file.conversation(Tree{Conv: conv, Size: now.Size, Root: hex.EncodeToString(now.Root[:])}))
	for e, err := range entries {
		if err == nil && e.Seq > now.Size {
			break
		}
		if err == nil {
			err = w.entry(ctx, &e)
		}
		if err != nil {
			return Summary{}, err
		}
	}
	if err := w.endRun(ctx); err != nil {
		return Summary{}, err
	}
	return w.end()
}

// put writes a line to the export file, or records err if the line failed validation.
func (w *clearWriter) put(line []byte, err error) {
	if err != nil && w.err == nil {
		w.err = chat.E(op, chat.Corrupt, "cannot export because the data from the server failed verification: "+err.Error(), nil)
	}
	w.write(line)
}

// users writes the key log (the signed record of devices and keys) of every user who appears in the given entries.
func (w *clearWriter) users(ctx context.Context, keys []chat.Entry) error {
	named := make(map[chat.UserID]bool)
	for i := range keys {
		for _, pin := range sealed.Named(keys[i].Body.Text) {
			named[pin.User] = true
		}
	}
	for _, user := range slices.Sorted(maps.Keys(named)) {
		conv := chat.KeyLogID(user)
		log, err := w.device.KeyLog(ctx, conv)
		if err != nil {
			return err
		}
		var leaves merkle.Range
		for i := range log {
			leaves.Append(chat.LeafHash(&log[i]))
		}
		w.put(w.file.conversation(Tree{Conv: conv, Size: chat.Seq(len(log)), Root: hex.EncodeToString(new(leaves.Root())[:])}))
		w.put(w.file.run(1, nil))
		for i := range log {
			w.put(w.file.entry(&log[i], ""))
		}
		w.put(w.file.proof(nil))
	}
	return w.err
}

func (w *clearWriter) entry(ctx context.Context, e *chat.Entry) (err error) {
	if !w.file.running || uint64(e.Seq) != w.file.leaves.Size()+1 {
		if err := w.beginRun(ctx, e.Seq); err != nil {
			return err
		}
	}
	stored, disclosed := *e, ""
	if e.Opened != nil {
		stored.Body, stored.Opened = e.Opened.Stored, nil
		if isSealed(&stored) && e.Opened.Err == nil {
			if disclosed, err = w.device.Disclose(ctx, e); err != nil {
				return err
			}
		}
	}
	w.put(w.file.entry(&stored, disclosed))
	return w.err
}

// beginRun starts a block of consecutive entries at the sequence number `from`. It needs the peaks (the roots of the
// perfect subtrees) of the Merkle tree before that entry. It gets them from the entry's inclusion proof, because the
// proof for a tree's last leaf consists of exactly those peaks.
func (w *clearWriter) beginRun(ctx context.Context, from chat.Seq) error {
	if err := w.endRun(ctx); err != nil {
		return err
	}
	p, err := w.device.Proof(ctx, wire.ProofRequest{Header: wire.Header{Conv: w.Conv}, Seq: from, Size: from})
	if err != nil {
		return err
	}
	slices.Reverse(p.Path)
	w.put(w.file.run(from, p.Path))
	return w.err
}

func (w *clearWriter) endRun(ctx context.Context) error {
	if !w.file.running {
		return w.err
	}
	p, err := w.device.Proof(ctx, wire.ProofRequest{Header: wire.Header{Conv: w.Conv}, FromSize: chat.Seq(w.file.leaves.Size()), Size: w.file.tree.Size})
	if err != nil {
		return err
	}
	w.put(w.file.proof(p.Path))
	return w.err
}
