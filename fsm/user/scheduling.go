package user

import (
	"bytes"
	"errors"
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire"
)

// Timing of scheduled items. Replicated state depends on these values.
const (
	scheduledPastMS = 60_000        // a new item may be this overdue, because its request takes time
	scheduledLateMS = 24 * 3600_000 // a message or notification that is later than this is given up
	claimMinMS      = 15_000        // how long the first claim lasts; each further one lasts twice as long
	claimMaxMS      = 300_000
	sendAttemptsMax = 16 // about an hour

	// A finished item is kept until its ID is too old to create one.
	idOldMS, idAheadMS = int64(chat.ClientIDMemory / 1e6), int64(chat.ClientIDFutureMax / 1e6)

	atOnce = 1 // a value of [ScheduledItem.NextMS] that has expired by every clock
)

// ScheduledNotices takes the place of a conversation in the [DueItem] of email notices that covers a user's due reminders and failed
// messages. That record is numbered by time.
const ScheduledNotices chat.ConvID = ""

// SaveScheduled creates a scheduled item if Base is 0. Otherwise it replaces that version of the item, which is then pending again.
type SaveScheduled struct {
	User    chat.UserID
	ID      chat.ClientID
	Base    uint64
	Content chat.Scheduled // without the fields that the server sets, and with the time in DueMS
	Grant   Grant
	LeadMS  int64 // sets the timer this much earlier, because timers run behind after a step of the clock; requires feature level 7
}

// CancelScheduled cancels a scheduled item, or dismisses one that is due or has failed.
type CancelScheduled struct {
	User chat.UserID
	ID   chat.ClientID
}

// ClaimScheduled takes the next step for an item whose [Timer] has expired, and sets the timer for a retry. Its result is the item. The
// caller sends the message or notifies the user, and then proposes a [SettleScheduled].
type ClaimScheduled struct {
	User     chat.UserID
	ID       chat.ClientID
	NextMS   int64 // the command has no effect unless the timer still has this time
	ExpiryMS int64 // see [fsm.Tx.Expiry]

	// These fields require feature level 7.
	PostponeMS int64 // if set, the command only moves the timer forward to this time
	Email      bool  // a due reminder or a failed message gets an email notice
}

// SettleScheduled records that a message was sent as Seq, that it has failed, or, without either, that the user has been notified.
type SettleScheduled struct {
	User    chat.UserID
	ID      chat.ClientID
	Version uint64
	Seq     chat.Seq
	Failure chat.ScheduledFailure
}

// Walk implements [fsm.Walker].
func (c *SaveScheduled) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.ID(f, 2, &c.ID)
	fsm.Uint(f, 3, &c.Base, wire.RefMax)
	fsm.One(f, 4, (*content)(&c.Content))
	fsm.One(f, 5, &c.Grant)
	fsm.Uint(f, 6, &c.LeadMS, math.MaxInt64)
}

// Walk implements [fsm.Walker].
func (c *CancelScheduled) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.ID(f, 2, &c.ID)
}

// Walk implements [fsm.Walker].
func (c *ClaimScheduled) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.ID(f, 2, &c.ID)
	fsm.Uint(f, 3, &c.NextMS, math.MaxInt64)
	fsm.Uint(f, 4, &c.ExpiryMS, math.MaxInt64)
	fsm.Uint(f, 5, &c.PostponeMS, math.MaxInt64)
	fsm.Bool(f, 6, &c.Email)
}

// Walk implements [fsm.Walker].
func (c *SettleScheduled) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.ID(f, 2, &c.ID)
	fsm.Uint(f, 3, &c.Version, wire.RefMax)
	fsm.Uint(f, 4, &c.Seq, wire.RefMax)
	fsm.One(f, 5, (*failure)(&c.Failure))
}

// Tag implements [fsm.Command].
func (SaveScheduled) Tag() fsm.Tag { return fsm.TagSaveScheduled }

// AppendBody implements [fsm.Command].
func (c SaveScheduled) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c SaveScheduled) user() chat.UserID { return c.User }

// Tag implements [fsm.Command].
func (CancelScheduled) Tag() fsm.Tag { return fsm.TagCancelScheduled }

// AppendBody implements [fsm.Command].
func (c CancelScheduled) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c CancelScheduled) user() chat.UserID { return c.User }

// Tag implements [fsm.Command].
func (ClaimScheduled) Tag() fsm.Tag { return fsm.TagClaimScheduled }

// AppendBody implements [fsm.Command].
func (c ClaimScheduled) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c ClaimScheduled) user() chat.UserID { return c.User }

// Tag implements [fsm.Command].
func (SettleScheduled) Tag() fsm.Tag { return fsm.TagSettleScheduled }

// AppendBody implements [fsm.Command].
func (c SettleScheduled) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c SettleScheduled) user() chat.UserID { return c.User }

// NoScheduled returns the rejection of a request for an item that does not exist.
func NoScheduled() fsm.Result {
	return fsm.Refuse(chat.NotFound, "you have no scheduled message or reminder with this ID")
}

func alreadySent() fsm.Result {
	return fsm.Refuse(chat.Conflict, "this message is being sent or has been sent: edit or delete it in its conversation").WithReason(chat.ReasonAlreadySent)
}

// The failures that the state machine decides.
var (
	creatorRevoked = chat.ScheduledFailure{
		Code: chat.Forbidden, Reason: chat.ReasonScheduleRevoked, Detail: "the session, API key or account that scheduled this message lost its access",
	}
	tooLate = chat.ScheduledFailure{
		Code: chat.Expired, Reason: chat.ReasonScheduleMissed, Detail: "the server could not send this message in time: schedule it again",
	}
	changedAfterBackup = chat.ScheduledFailure{
		Code: chat.Expired, Reason: chat.ReasonScheduleMissed, Detail: "a restore undid this message or a change to it: check it and schedule it again",
	}
)

func (in *change) saveScheduled(c SaveScheduled) (fsm.Result, error) {
	old, err := findScheduled(in.W, in.Group, in.User, c.ID.String())
	if err != nil {
		return fsm.Result{}, err
	}
	next := ScheduledItem{Scheduled: c.Content, Grant: c.Grant, NextMS: c.Content.DueMS}
	next.ID, next.Version, next.State = c.ID.String(), c.Base+1, chat.ScheduledPending
	if in.Level >= fsm.Level7 {
		next.NextMS = max(next.DueMS-c.LeadMS, atOnce)
	}
	sameContent := bytes.Equal(fsm.Write(nil, content(old.Scheduled)), fsm.Write(nil, content(c.Content)))
	retry := old.Version == next.Version && sameContent || c.Base == 0 && (old.Version > 1 || old.finished())
	res := fsm.Result{Data: fsm.Write(nil, old)}
	if !retry {
		res, err = in.checkSave(&c, &old)
	}
	if old.ID != "" || res.Refused() { // nothing else would purge the replaced text, or this command's
		in.Erase(next.key(in.Group, in.User), next.key(in.Group, in.User))
	}
	if retry || err != nil || res.Refused() {
		return res, err
	}
	if next.Order, err = in.orderOf(&old, &next); err != nil {
		return fsm.Result{}, err
	}
	if err = in.replaceScheduled(&old, &next); err == nil && !in.known {
		_, err = in.keep()
	}
	return fsm.Result{Data: fsm.Write(nil, next)}, err
}

// orderOf places a message after those with the same conversation and due time. A change to its text leaves it in its place.
func (in *change) orderOf(old, next *ScheduledItem) (order uint64, err error) {
	if in.Level < fsm.Level8 || next.Kind != chat.ScheduledMessage {
		return 0, nil
	}
	tied := func(s *ScheduledItem) bool {
		return s.Kind == next.Kind && s.Conv == next.Conv && s.DueMS == next.DueMS
	}
	if tied(old) {
		return old.Order, nil
	}
	earlier, err := SelectScheduled(in.W, in.Group, in.User, tied)
	if len(earlier) > 0 {
		order = earlier[len(earlier)-1].Order + 1
	}
	return order, err
}

func (in *change) checkSave(c *SaveScheduled, old *ScheduledItem) (fsm.Result, error) {
	if code, msg := c.Content.Check(); code != chat.OK {
		return fsm.Refuse(code, msg), nil
	}
	n, err := findCount(in.W, in.key(kindScheduled, ""))
	live, liveErr := in.hasSession(c.Grant.Session)
	idMS, timed := c.ID.TimeMS()
	switch dueMS := c.Content.DueMS; {
	case err != nil || liveErr != nil:
		return fsm.Result{}, errors.Join(err, liveErr)
	case in.Flags&Disabled != 0:
		return disabled(), nil
	case !live: // the node that accepted the request had not noticed yet
		return fsm.Refuse(chat.Unauthenticated, "this session has expired or was revoked: sign in again"), nil
	case c.Grant.Confined && in.Level < fsm.Level7: // the cluster has that level, so no replica is older, but this Raft group lags behind
		return fsm.Refuse(chat.Busy, "a confined token cannot schedule anything until the upgrade to feature level 7 is complete: try again"), nil
	case c.Base != 0 && (old.ID == "" || old.State == chat.ScheduledCanceled):
		return NoScheduled(), nil
	case c.Base == 0 && old.ID != "":
		return fsm.Refuse(chat.Conflict, "this ID was already used for a different request: use a new one"), nil
	case old.State == chat.ScheduledSending, old.State == chat.ScheduledSent:
		return alreadySent(), nil
	case old.Version != c.Base:
		return fsm.Refuse(chat.Conflict, "this item has changed: read it again and send its current version"), nil
	case c.Base == 0 && (c.ID.IsZero() || timed && (idMS < in.TimeMS-idOldMS || idMS > in.TimeMS+idAheadMS)):
		return fsm.Refuse(chat.Invalid, "the ID must be a new UUID, but its timestamp is far from the server's time: check this device's clock"), nil
	case dueMS < max(in.TimeMS-scheduledPastMS, atOnce) || dueMS > in.TimeMS+chat.ScheduledAheadMax.Milliseconds():
		return fsm.Refuse(chat.Invalid, "the time must be within the next 366 days; due_ms is in milliseconds").WithReason(chat.ReasonTimeOutOfRange), nil
	case c.Base == 0 && n >= chat.ScheduledMax:
		return overLimit("you have reached the limit of %d scheduled messages and reminders: cancel one first", chat.ScheduledMax).
			WithReason(chat.ReasonLimitReached).WithArgs(chat.Args{Limit: chat.ScheduledMax}), nil
	}
	return fsm.Result{}, nil
}

// hasSession reports whether the session or API key with an epoch exists. It is true for the epoch 0 of other tokens.
func (in *change) hasSession(epoch uint64) (has bool, err error) {
	if epoch == 0 {
		return true, nil
	}
	err = each(in.W, in.Group, in.User, kindSession, "", func(device string, val []byte) (bool, error) {
		s, err := readSession(device, val)
		has = s.Epoch == epoch
		return !has, err
	})
	return has, err
}

func (in *change) cancelScheduled(c CancelScheduled) (fsm.Result, error) {
	old, err := findScheduled(in.W, in.Group, in.User, c.ID.String())
	switch {
	case err != nil, old.State == chat.ScheduledCanceled:
		return fsm.Result{}, err
	case old.ID == "":
		return NoScheduled(), nil
	case old.State == chat.ScheduledSending, old.State == chat.ScheduledSent:
		return alreadySent(), nil
	}
	return fsm.Result{}, in.finish(&old, chat.ScheduledCanceled, 0)
}

// finish replaces an item with a record that has no text.
func (in *change) finish(old *ScheduledItem, state chat.ScheduledState, seq chat.Seq) error {
	in.Erase(old.key(in.Group, in.User), old.key(in.Group, in.User))
	return in.replaceScheduled(old, &ScheduledItem{
		Scheduled: chat.Scheduled{Kind: old.Kind, DueMS: old.DueMS, Conv: old.Conv, ID: old.ID, Version: old.Version, State: state, Seq: seq},
		NextMS:    in.TimeMS + idOldMS + idAheadMS,
	})
}

func (in *change) claimScheduled(c ClaimScheduled) (fsm.Result, error) {
	old, err := findScheduled(in.W, in.Group, in.User, c.ID.String())
	nowMS := in.Expiry(c.ExpiryMS) // both the proposer and the Raft log must have reached the time
	if err != nil || old.NextMS == 0 || old.NextMS != c.NextMS || old.NextMS > nowMS {
		return fsm.Result{}, err
	}
	if old.finished() {
		return fsm.Result{}, in.replaceScheduled(&old, new(ScheduledItem))
	}
	next, late := old, nowMS-old.DueMS > scheduledLateMS
	if in.Level >= fsm.Level7 && (c.PostponeMS != 0 || old.State == chat.ScheduledPending && in.TimeMS < old.DueMS) {
		next.NextMS = max(old.NextMS, c.PostponeMS)
		return fsm.Result{}, in.replaceScheduled(&old, &next)
	}
	next.NextMS, next.Attempts = nowMS+min(int64(claimMinMS)<<min(old.Attempts, 8), claimMaxMS), old.Attempts+1
	switch {
	case old.State == chat.ScheduledPending && old.Kind == chat.ScheduledReminder:
		next.State = chat.ScheduledDue
	case old.State == chat.ScheduledDue, old.State == chat.ScheduledFailed:
		if late && old.Attempts > 0 { // the item stays listed
			next.NextMS = 0
		}
	default:
		next.State, next.Guest = chat.ScheduledSending, in.Flags&Guest != 0 || next.Grant.Confined
		if next.Failure.Code == chat.OK {
			next.Failure, err = in.obstacle(&old, late)
		}
	}
	if in.Level >= fsm.Level7 && c.Email && !next.Unsent() && next.NoticeMS == 0 {
		next.NoticeMS, err = in.noteEmail()
	}
	return fsm.Result{Data: fsm.Write(nil, next)}, errors.Join(err, in.replaceScheduled(&old, &next))
}

// noteEmail advances the record [ScheduledNotices], and returns its new number.
func (in *change) noteEmail() (noticeMS int64, err error) {
	records, _, err := ReadEmailDue(in.W, in.Group, in.User)
	if err != nil {
		return 0, err
	}
	noticeMS = in.TimeMS
	for _, r := range records {
		if r.Conv == ScheduledNotices {
			noticeMS = max(noticeMS, int64(r.No)+1)
		}
	}
	_, err = emailDue(in.Tx, EmailDue{Due: Due{in.User, []News{{in.User, ScheduledNotices, chat.MsgNo(noticeMS)}}}})
	return noticeMS, err
}

// obstacle returns why a message must not be sent any more, or the zero value.
func (in *change) obstacle(s *ScheduledItem, late bool) (why chat.ScheduledFailure, err error) {
	gone, err := in.presumedGone()
	live := !gone
	if live && in.Flags&Bot != 0 { // a user's message outlasts a sign-out, but an API key never ends without being revoked
		live, err = in.hasSession(s.Grant.Session)
	}
	switch {
	case !live:
		why = creatorRevoked
	case late || s.Attempts >= sendAttemptsMax:
		why = tooLate
	}
	return why, err
}

func (in *change) settleScheduled(c SettleScheduled) (fsm.Result, error) {
	old, err := findScheduled(in.W, in.Group, in.User, c.ID.String())
	if err != nil || old.ID == "" || old.Version != c.Version || old.finished() {
		return fsm.Result{}, err
	}
	next, unsent := old, old.Unsent()
	switch {
	case c.Seq != 0:
		return fsm.Result{}, in.finish(&old, chat.ScheduledSent, c.Seq)
	case unsent && c.Failure.Code != chat.OK:
		next.State, next.Failure, next.NextMS, next.Attempts = chat.ScheduledFailed, c.Failure, atOnce, 0
	case !unsent && c.Failure.Code == chat.OK:
		next.NextMS = 0
	}
	return fsm.Result{}, in.replaceScheduled(&old, &next)
}

// stopScheduled makes the unsent messages of the selected sessions fail. One that is being sent may have arrived, so it is only marked, and
// its next attempt finds out.
func (in *change) stopScheduled(which reach, session uint64) error {
	all, err := allScheduled(in.W, in.Group, in.User, kindScheduled)
	for _, old := range all {
		own := session != 0 && old.Grant.Session == session
		if err != nil || old.Kind != chat.ScheduledMessage || old.State == chat.ScheduledFailed || which != everyOne && own != (which == thatOne) {
			continue
		}
		next := old
		next.Failure = creatorRevoked
		if old.State == chat.ScheduledPending {
			next.State, next.NextMS = chat.ScheduledFailed, atOnce
		}
		err = in.replaceScheduled(&old, &next)
	}
	return err
}

// Scheduled keeps a restored cluster from repeating what was sent, canceled or changed after the restore point. The restore has undone the
// sending, so such a message fails and keeps its text. Sending it again could publish what its author has deleted since.
func (c Comparison) Scheduled() error {
	return eachAccountIn(c.Later, c.LaterGroup, c.Slots, func(a *Account) error {
		all, err := allScheduled(c.Then, c.ThenGroup, a.User, kindScheduled)
		for i := 0; i < len(all) && err == nil && a.Flags&Deleted == 0; i++ {
			err = c.scheduledItem(a.User, &all[i])
		}
		return err
	})
}

func (c Comparison) scheduledItem(u chat.UserID, then *ScheduledItem) error {
	later, readErr := findScheduled(c.Later, c.LaterGroup, u, then.ID)
	id, err := chat.ParseClientID(then.ID)
	if err = errors.Join(readErr, err); err != nil {
		return err
	}
	if then.State == chat.ScheduledSending && later.State == chat.ScheduledSent && later.Version == then.Version {
		return nil // the restored conversation may have the message, and only the next attempt can find out
	}
	what, message := "the scheduled item "+then.ID+" of "+string(u), then.Kind == chat.ScheduledMessage
	if message && (later.finished() || later.Version != then.Version || later.Failure != then.Failure) {
		err = c.Repeat(what, SettleScheduled{User: u, ID: id, Version: then.Version, Failure: changedAfterBackup})
	}
	// A message whose record has expired may have been sent. One that is being sent can be canceled only after the command above.
	if err == nil && (later.State == chat.ScheduledCanceled || later.ID == "" && !message) {
		err = c.Repeat(what, CancelScheduled{User: u, ID: id})
	}
	return err
}
