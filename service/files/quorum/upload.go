package quorum

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/files"
)

// Upload is one request's view of an upload across the replicas.
type Upload struct {
	files.State // the most advanced state of any replica; for a new upload, the caller sets State.Upload

	s    *Replicator
	set  []Replica
	have []replicaState // the states of the replicas that responded
}

type replicaState = response[Replica, files.State]

// Find queries the replicas for the progress of a user's upload.
func (s *Replicator) Find(ctx context.Context, set []Replica, key files.Key, by chat.UserID) (*Upload, error) {
	u, err := s.stat(ctx, set, key, by, false)
	if err == nil && u.Done {
		_, err = u.repair(ctx)
	}
	return u, err
}

// Claim queries the replicas for an upload, as [Replicator.Find] does, and reserves the upload for a message. If the returned state shows a
// finished upload, a majority of the replicas will keep the upload.
func (s *Replicator) Claim(ctx context.Context, set []Replica, key files.Key, by chat.UserID) (files.State, error) {
	for range 2 {
		u, err := s.stat(ctx, set, key, by, true)
		if err != nil || !u.Done || len(u.peers(u.have, &u.State)) >= u.need() {
			return u.State, err
		}
		if _, err := u.repair(ctx); err != nil {
			return u.State, err
		}
	}
	return files.State{}, errNoQuorum(nil)
}

// Foreign reports whether the upload's ID belongs to a user other than the one whom it was looked up for.
func (u *Upload) Foreign(by chat.UserID) bool {
	return !u.Exists() && slices.ContainsFunc(u.have, func(h replicaState) bool { return h.value.Exists() && h.value.By != by })
}

func (u *Upload) need() int { return u.s.quorum(len(u.set)) }

// peers returns the replicas that have exactly the given state of the upload.
func (u *Upload) peers(have []replicaState, at *files.State) (list []Replica) {
	for _, h := range have {
		if h.value.Upload == at.Upload && h.value.Done == at.Done && u.s.same(h.value.Checkpoint, at.Checkpoint) {
			list = append(list, h.of)
		}
	}
	return list
}

func (s *Replicator) stat(ctx context.Context, set []Replica, key files.Key, by chat.UserID, claim bool) (u *Upload, err error) {
	u = &Upload{s: s, set: set}
	agreed := func(have []replicaState) int {
		return slices.IndexFunc(have, func(h replicaState) bool {
			return h.value.Done && h.value.By == by && len(u.peers(have, &h.value)) >= u.need()
		})
	}
	r := ask(s, set, func(r Replica) (files.State, error) { return r.Stat(ctx, key, by, claim) }, nil)
	if u.have, err = r.collect(ctx, u.need(), func(have []replicaState) bool { return agreed(have) >= 0 }); err != nil {
		return u, err
	}
	if i := agreed(u.have); i >= 0 {
		u.State = u.have[i].value
		return u, nil
	}
	absent := 0
	for _, h := range u.have {
		if !h.value.Exists() {
			absent++
		}
		if h.value.By == by && (!u.Exists() || h.value.Checkpoint.Offset > u.Checkpoint.Offset || h.value.Done && !u.Done) {
			u.State = h.value
		}
	}
	if u.Done && absent >= u.need() { // invariant S4
		u.State = files.State{}
	}
	return u, nil
}

// repair ensures that a majority of the replicas has reached the upload's checkpoint (its current offset and hash), and returns those
// replicas.
func (u *Upload) repair(ctx context.Context) (there []Replica, err error) {
	if u.Checkpoint.Offset == 0 && !u.Done {
		for _, h := range u.have {
			there = append(there, h.of)
		}
		return there, nil
	}
	there = u.peers(u.have, &u.State)
	return u.replicateFrom(ctx, there[0], there)
}

// replicateFrom copies the upload from the replica `source` to further replicas until a majority has the upload. The list `there` holds the
// replicas that already have it, and replicateFrom returns the extended list.
func (u *Upload) replicateFrom(ctx context.Context, source Replica, there []Replica) ([]Replica, error) {
	var faults []error
	for _, h := range u.have {
		if len(there) >= u.need() || slices.Contains(there, h.of) {
			continue
		}
		var from files.Checkpoint
		if h.value.Upload == u.Upload && h.value.Checkpoint.Offset < u.Checkpoint.Offset {
			from = h.value.Checkpoint
		}
		err := u.catchUp(ctx, source, h.of, from)
		if chat.CodeOf(err) == chat.Corrupt && from.Offset > 0 { // the replica had different data, so start over
			err = u.catchUp(ctx, source, h.of, files.Checkpoint{})
		}
		faults = append(faults, err)
		if err == nil {
			there = append(there, h.of)
		}
	}
	if len(there) < u.need() {
		return nil, errNoQuorum(faults)
	}
	return there, nil
}

// catchUp copies the bytes between two checkpoints from one replica to another. If it is interrupted, the bytes already copied are kept.
func (u *Upload) catchUp(ctx context.Context, source, to Replica, from files.Checkpoint) error {
	n := u.Checkpoint.Offset - from.Offset
	body, err := source.Open(ctx, files.Copy{Key: u.Key}, from.Offset, n)
	if err != nil {
		return err
	}
	defer body.Close()
	t, err := u.s.begin(ctx, []Replica{to}, 1, u.Upload, from)
	if err != nil {
		return err
	}
	defer t.close()
	err = t.pump(ctx, io.LimitReader(body, n), u.Checkpoint.Offset, func(m files.Checkpoint) error {
		if !u.s.same(m, u.Checkpoint) {
			return chat.E("upload", chat.Corrupt, "the uploaded data differs between replicas, so the upload cannot be copied from one to another", nil)
		}
		return nil
	})
	if err == nil && t.state.Checkpoint.Offset < u.Checkpoint.Offset {
		return io.ErrUnexpectedEOF
	}
	return err
}

// Restart makes the next [Upload.Append] start at the first byte.
func (u *Upload) Restart() { u.Checkpoint = files.Checkpoint{} }

// Append continues an unfinished upload. The bytes read from body are kept even if reading fails. If digest is not nil and the
// finished file has a different SHA-256, the upload is discarded.
func (u *Upload) Append(ctx context.Context, body io.Reader, digest *chat.Hash) error {
	there, err := u.repair(ctx)
	if err != nil {
		return err
	}
	t, err := u.s.begin(ctx, there, u.need(), u.Upload, u.Checkpoint)
	if err != nil {
		return err
	}
	defer t.close()
	err = t.pump(ctx, body, u.Length, func(m files.Checkpoint) error {
		if n, _ := io.ReadFull(body, make([]byte, 1)); n > 0 {
			return ErrTooLong()
		}
		if digest != nil && *digest != m.Sum() {
			refusal := chat.E("upload", chat.Invalid, "the uploaded data does not match the SHA-256 in the Repr-Digest header: upload the file again", nil)
			return errors.Join(refusal, u.s.Discard(ctx, u.set, u.Key, u.By))
		}
		return nil
	})
	u.State = t.state
	return err
}

// ErrTooLong returns the error for data beyond the declared length of an upload.
func ErrTooLong() error {
	return chat.E("upload", chat.TooLarge, "the request body extends beyond the declared length of the upload", nil)
}
