package backup

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/service/backup/tail"
)

// Limits of an incremental backup.
const (
	roundBytes     = 64 << 20 // log bytes that the Raft groups share in a round; if more remain, the next round starts immediately
	groupsInFlight = 4
	pendingMax     = 10_000           // maximum attachments queued for retry; the next full backup copies the rest
	idleInterval   = 10 * time.Minute // interval between empty incremental backups, which show that the backup is running
)

// round holds the state for taking one incremental backup.
type round struct {
	*follower
	header
	packed   [][]byte
	uploads  []upload
	changed  bool
	moves    bool  // slots may have moved to a Raft group that the backup does not know yet
	copied   bool  // a group involved in slot moves got a snapshot, possibly after other groups were read
	released bool  // this incremental backup includes the snapshots that were held back
	behind   bool  // a group has more log entries than fit into this round
	failed   error // first error that deferred a group or an attachment to the next round
}

// round takes one incremental backup. An unreachable Raft group does not prevent the others from being backed up. If round returns an
// error, the recorded Raft log positions up to which the groups are backed up are unchanged.
func (f *follower) round(ctx context.Context) (*round, error) {
	r := &round{follower: f, uploads: slices.Clone(f.pending), header: header{
		Format: incrementFormat, Cluster: f.config.Cluster, Level: f.level, Started: f.now(), Key: f.key,
	}}
	for _, s := range f.at {
		r.changed = r.changed || s.Snapshot != nil && !s.Current // an increment must record that the group has caught up
	}
	asks := logRequests(f.at)
	fetch := func(ctx context.Context, ask tail.Ask) (tail.Segment, error) { return fetchLog(ctx, f.src, ask) }
	err := inOrder(ctx, groupsInFlight, asks, fetch, func(ask tail.Ask, segment tail.Segment, err error) error { return r.add(ctx, ask, segment, err) })
	if err == nil {
		err = r.addGroups(ctx)
	}
	if err == nil {
		err = r.release(ctx)
	}
	if err != nil {
		return nil, err
	}
	pending, err := r.copyUploads(ctx)
	if err == nil {
		err = r.secure(ctx)
	}
	if errors.Is(err, errPrunedMeanwhile) && r.released {
		clear(f.held)
	}
	if err != nil {
		return nil, err
	}
	if r.Ended = f.now(); r.changed || len(r.Names) > 0 || r.Ended.Sub(f.written).Abs() >= idleInterval {
		if !r.Ended.After(f.written) { // keep the names in order if the clock is set back
			r.Ended = f.written.Add(time.Millisecond)
		}
		name, content, err := encodeIncrement(&r.header, r.packed)
		if err == nil {
			err = f.put(ctx, name, content)
		}
		if err != nil {
			return nil, err
		}
		f.written = r.Ended
		f.advance(r.Groups)
	}
	if r.released {
		f.retaken = 0
		clear(f.held)
	}
	f.mu.Lock()
	f.level, f.pending = r.Level, pending
	f.mu.Unlock()
	return r, nil
}

// logRequests returns the next request for each Raft group's log, for at most twice roundBytes in total. The groups that are behind divide
// roundBytes among themselves. With an equal share, one busy group among a thousand would get only 64 KiB per round, and never catch up.
func logRequests(at []section) (asks []tail.Ask) {
	behind := 0
	for _, s := range at {
		if !s.Current {
			behind++
		}
	}
	for _, s := range at {
		sharing := len(at)
		if !s.Current {
			sharing = behind
		}
		asks = append(asks, tail.Ask{Group: s.Group, After: s.Last, Term: s.Term, TermNS: &s.TermNS, Bytes: min(roundBytes/sharing, tail.AskBytesMax)})
	}
	return asks
}

// retryOnce retries the function `do` once after a retryable error, so that the source can switch to another node.
func retryOnce(do func() error) error {
	err := do()
	if err != nil && !isDestinationError(err) && retryable(err) {
		return do()
	}
	return err
}

func fetchLog(ctx context.Context, src Source, ask tail.Ask) (s tail.Segment, err error) {
	if ask.After == 0 {
		return s, errNoSnapshot
	}
	var answer bytes.Buffer
	err = retryOnce(func() error {
		answer.Reset()
		return src.Log(ctx, ask, writerFunc(func(p []byte) (int, error) {
			if answer.Len()+len(p) > tail.SegmentBytesMax {
				return 0, chat.E(opTake, chat.TooLarge, "a Raft log segment received from a node exceeds the maximum segment size", nil)
			}
			return answer.Write(p)
		}))
	})
	if err == nil {
		s, err = tail.Decode(answer.Bytes())
	}
	if err == nil && (s.Group != ask.Group || s.After != ask.After) {
		err = chat.E(opTake, chat.Corrupt, "a node returned a different Raft log segment than the one requested", nil)
	}
	return s, err
}

// add processes the response to a log request for one Raft group.
func (r *round) add(ctx context.Context, ask tail.Ask, segment tail.Segment, err error) error {
	s := section{Group: ask.Group, After: ask.After, Last: ask.After, Term: ask.Term, Gap: r.openGap(ask.Group)}
	if ask.TermNS != nil {
		s.TermNS = *ask.TermNS
	}
	switch _, isHeld := r.held[ask.Group]; {
	case isHeld:
		err = nil
	case chat.CodeOf(err) == chat.Expired:
		err = r.addSnapshot(ctx, &s)
	case err == nil:
		err = r.addSegment(&s, &segment)
	}
	if isDestinationError(err) || needsOperator(err) {
		return err
	}
	if err != nil {
		r.failed = cmp.Or(r.failed, fmt.Errorf("cannot back up Raft group %d: %s", ask.Group, humanize.Reason(err)))
	}
	if s.Gap > 0 {
		r.failed = cmp.Or(r.failed, errGap)
	}
	r.Groups, r.changed = append(r.Groups, s), r.changed || s.Last != ask.After
	return nil
}

func (r *round) addSegment(s *section, segment *tail.Segment) error {
	if len(segment.Entries) > 0 {
		for _, e := range segment.Entries {
			r.scan(e.Batch)
		}
		if fsm.Level(r.Level) > fsm.LevelMax {
			return newError(opTake, chat.UnsupportedVer,
				"this version of chatnode does not support the cluster's feature level %d: back up with the version that the cluster runs", r.Level)
		}
		portable := *segment
		portable.TermNS = 0
		plain := portable.Encode()
		packed, err := r.pack(nil, plain, true)
		if err != nil {
			return err
		}
		s.Plain, s.Bytes, s.SHA256, r.packed = int64(len(plain)), int64(len(packed)), hexSum(packed), append(r.packed, packed)
	}
	if segment.Term != s.Term || s.TermNS == 0 && segment.TermNS != 0 { // not every replica knows when a term began
		s.TermNS, r.changed = segment.TermNS, true
	}
	s.Last, s.Term, s.Current, r.behind = segment.Last, segment.Term, segment.Current, r.behind || !segment.Current
	return nil
}

// scan inspects a batch of Raft commands for feature level changes, slot moves and attachments. The log does not record whether a message
// was accepted, so scan collects the attachments of all messages.
func (r *round) scan(payload []byte) {
	batch, _ := fsm.ReadBatch(payload) // tail.Decode has validated the batch
	for _, cmd, ok := batch.Next(); ok; _, cmd, ok = batch.Next() {
		cmd = conv.Unwrap(cmd)
		switch tag, body, _ := fsm.Split(cmd); tag.Base() {
		case fsm.TagRaiseLevel:
			raise, _ := fsm.Read[fsm.RaiseLevel](body)
			r.Level = max(r.Level, uint32(raise.To))
		case fsm.TagBeginSlots, fsm.TagAdvanceSlots:
			r.moves = true
		case fsm.TagImport:
			batch, _ := fsm.Read[conv.Import](body)
			for i := 0; i < len(batch.Entries) && !r.o.WithoutFiles; i++ {
				r.uploads = append(r.uploads, uploadsOf(filesOf(&conv.Append{Conv: batch.Conv, Attachments: batch.Entries[i].Attachments}))...)
			}
		case fsm.TagAppend:
			if fsm.LevelOf(tag) < fsm.Level3 { // it cannot have uploads
				continue
			}
			decoded, _ := conv.Decode(cmd)
			if message, ok := decoded.(conv.Append); ok && !r.o.WithoutFiles {
				r.uploads = append(r.uploads, uploadsOf(filesOf(&message))...)
			}
		}
	}
}

// filesOf returns a record for each attachment of a message, with only the fields needed to fetch the file.
func filesOf(message *conv.Append) (list []rows.File) {
	for _, a := range rows.Uploads(message.Attachments) {
		f := rows.File{Key: rows.FileOf(message.Conv, &a), Where: rows.OnNodes, Size: int64(a.Size), Preview: int64(a.Preview), Conv: message.Conv}
		if code, _ := a.Check(); code == chat.OK && len(a.SHA256) == 2*len(f.Sum) {
			_, _ = hex.Decode(f.Sum[:], []byte(a.SHA256)) // a.Check has validated the hash
			list = append(list, f)
		}
	}
	return list
}

// copyUploads copies the attachments of the new messages. It returns those that could not be read or stored at the moment.
func (r *round) copyUploads(ctx context.Context) (pending []upload, err error) {
	files := r.newFileCopier(r.src, r.salt)
	defer files.close()
	files.pace = newPacer(0, false) // no rate limit: waiting for attachments would delay the backup of all new messages
	err = inOrder(ctx, filesInFlight, r.uploads,
		func(ctx context.Context, u upload) (struct{}, error) {
			if r.continuous { // the next round retries the attachment, so this round need not wait for it
				ctx = failFast(ctx)
			}
			err := retryOnce(func() error { return files.fetch(ctx, u) })
			if !files.mayAffectOneFile(err) {
				return struct{}{}, err
			}
			givesUp := isRejection(err)
			if !givesUp && !r.continuous && files.acceptsWrites(ctx, logDir) { // an outage may have just ended
				err = files.fetch(ctx, u)
				givesUp = isDestinationError(err)
			}
			if givesUp { // if the destination fails for every object, storing the increment fails
				err = skippedError{err}
			}
			return struct{}{}, err
		},
		func(u upload, _ struct{}, err error) error {
			err = files.done(u, err)
			if err == nil || isDestinationError(err) && !files.mayAffectOneFile(err) || needsOperator(err) {
				return err
			}
			r.failed = cmp.Or(r.failed, fmt.Errorf("cannot back up %s yet: %s", u, humanize.Reason(err)))
			r.unstored.add(r.salt.idOf(u.Copy), err)
			if len(pending) < pendingMax {
				pending = append(pending, u)
			}
			return nil
		})
	if err != nil {
		return nil, err
	}
	r.Files = files.count
	r.Names, err = files.names()
	r.changed = r.changed || r.Files.Missing > 0 // an attachment may be given up only if an increment records that
	return pending, err
}

// addSnapshot takes a new snapshot of a Raft group whose log cannot be backed up from the last backed-up position.
func (r *round) addSnapshot(ctx context.Context, s *section) (err error) {
	if s.After > 0 {
		r.o.Note(fmt.Sprintf("the log of Raft group %d was truncated beyond entry %d, the last one backed up; taking a new snapshot of the group", s.Group, s.After))
	}
	snap := &snapshot{Dir: r.Started.Format(stampLayout) + "-" + rand.Text()[:8]}
	defer func() {
		if err != nil {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), undoTimeout)
			defer cancel()
			_ = r.removeBelow(ctx, snap.dir()) // on failure, pruning removes the snapshot
		}
	}()
	files := r.newFileCopier(r.src, r.salt)
	defer files.close()
	if r.o.AdaptRate {
		files.within = snapshotTimeMax
	}
	attachments := r.temp.newQueue()
	defer attachments.close()
	copied, h, err := (&snapshotter{fileCopier: files, dir: snap.dir(), level: r.Level, accept: r.skipIfLarge(s)}).snapshot(ctx, s.Group, attachments)
	if errors.Is(err, errTooLarge) {
		r.moves, r.behind = true, true // the skipped entries may have moved slots
		return nil
	}
	if err != nil {
		return err
	}
	if err := r.awaitPruning(ctx); err != nil { // the stored parts stop any later pruning from removing attachments
		return fromDestination(err)
	}
	if err := files.survey(ctx); err != nil {
		return err
	}
	if err := files.copyAll(ctx, snap.dir(), attachments); err != nil {
		return err
	}
	if snap.Names, err = files.writeNames(ctx, snap.dir()); err != nil {
		return err
	}
	m, err := r.fetchMap(ctx, r.src)
	if err != nil {
		return err
	}
	r.saw(m)
	snap.Group, snap.Files, r.Level = copied, files.count, max(r.Level, m.Level)
	taken := section{Group: s.Group, After: snap.Index, Last: snap.Index, Term: snap.Term, TermNS: snap.TermNS, Current: h == nil, Gap: s.Gap, Snapshot: snap}
	r.copied, r.behind = r.copied || h != nil, r.behind || h != nil
	if h != nil && s.After > 0 {
		r.holdBack(taken, h, m)
	} else {
		*s = taken
	}
	return nil
}

// needsOperator reports whether an error will persist until an operator intervenes.
func needsOperator(err error) bool {
	return slices.Contains([]chat.Code{chat.Unauthenticated, chat.Forbidden, chat.WrongClust, chat.Conflict, chat.UnsupportedVer}, chat.CodeOf(err))
}
