package webhook

import (
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// Sink is an [fsm.Sink] that also wants to know when the webhooks of a Raft group may have changed, other than by their own progress. It
// is called before a view shows the change, with the index of the Raft log entry, and must not block.
type Sink interface {
	WebhooksChanged(index uint64)
}

// Machine applies the commands for cluster webhooks. It has no in-memory state.
type Machine struct{}

// New returns the state machine.
func New() Machine { return Machine{} }

var _ fsm.SlotPart = Machine{}

// Reset implements [fsm.Part].
func (Machine) Reset() {}

// End implements [fsm.Part].
func (Machine) End(*fsm.Tx) error { return nil }

// Raise implements [fsm.Part].
func (Machine) Raise(*fsm.Tx, fsm.Level) (fsm.Result, error) { return fsm.Result{}, nil }

// SlotsChanged implements [fsm.SlotPart].
func (Machine) SlotsChanged(tx *fsm.Tx, _ fsm.SlotChange) error {
	notify(tx)
	return nil
}

func notify(tx *fsm.Tx) {
	if sink, ok := tx.Sink.(Sink); ok {
		sink.WebhooksChanged(tx.Index)
	}
}

var rules = fsm.MustRules(
	fsm.RuleOf(applyPut), fsm.RuleOf(applyDelete), fsm.RuleOf(applyRotate), fsm.RuleOf(applyResume), fsm.RuleOf(applySave), fsm.RuleOf(applyReseal),
)

// Decode decodes a command of this package.
func Decode(b []byte) (fsm.Command, error) {
	tag, body, err := fsm.Split(b)
	if err != nil {
		return nil, err
	}
	return rules.Decode(tag, body)
}

// Check returns an error unless body is a valid encoding of the webhook command with the given tag.
func Check(tag fsm.Tag, body []byte) error {
	_, err := rules.Decode(tag, body)
	return err
}

// Apply implements [fsm.Part].
func (Machine) Apply(tx *fsm.Tx, tag fsm.Tag, body []byte) (fsm.Result, error) {
	return rules.Apply(tx, tag, body)
}

var (
	notFound = fsm.Refuse(chat.NotFound, "there is no cluster webhook with this name")
	invalid  = fsm.Refuse(chat.Invalid, "the cluster webhook is incomplete, or exceeds a limit")
)

func validSecret(tx *fsm.Tx, secret string) bool {
	most := secretBytesMax
	if tx.Level >= fsm.Level10 {
		most = sealedBytesMax
	}
	return secret != "" && len(secret) <= most
}

// revise stores an operator's change.
func revise(tx *fsm.Tx, w *Webhook) error {
	w.Revision++
	w.Failures = nil
	notify(tx)
	return write(tx.W, tx.Group, w)
}

func applyPut(tx *fsm.Tx, c Put) (res fsm.Result, err error) {
	w, exists, err := read(tx.W, tx.Group, c.Name)
	switch {
	case err != nil:
		return res, err
	case !chat.ValidID(c.Name) || c.Settings.Lanes == 0 || c.Settings.URL == "" || len(c.Settings.URL) > URLBytesMax:
		return invalid, nil
	case !exists && (!validSecret(tx, c.Secret) || len(c.Offsets) == 0):
		return invalid, nil
	case !exists:
		w = Webhook{Name: c.Name, ID: c.ID, Secret: c.Secret, Offsets: c.Offsets}
	}
	if w.ID == c.ID {
		res.Data = []byte{1}
	}
	w.Settings, w.Signer = c.Settings, cmp.Or(c.Signer, w.Signer)
	return res, revise(tx, &w)
}

func applyDelete(tx *fsm.Tx, c Delete) (fsm.Result, error) {
	if _, exists, err := read(tx.W, tx.Group, c.Name); err != nil || !exists {
		return fsm.Result{}, err
	}
	notify(tx)
	return fsm.Result{Data: []byte{1}}, tx.W.Delete(keyOf(tx.Group, c.Name))
}

func applyRotate(tx *fsm.Tx, c Rotate) (fsm.Result, error) {
	w, exists, err := read(tx.W, tx.Group, c.Name)
	switch {
	case err != nil || !exists:
		return notFound, err
	case !validSecret(tx, c.Secret):
		return invalid, nil
	case c.Secret == w.Secret: // a retry must not displace the previous secret
		return fsm.Result{}, nil
	}
	w.Secret, w.OldSecret, w.OldSecretEndMS = c.Secret, w.Secret, tx.TimeMS+c.OverlapMS
	if c.OverlapMS == 0 {
		w.OldSecret, w.OldSecretEndMS = "", 0
	}
	return fsm.Result{}, revise(tx, &w)
}

func applyResume(tx *fsm.Tx, c Resume) (fsm.Result, error) {
	w, exists, err := read(tx.W, tx.Group, c.Name)
	if err != nil || !exists {
		return notFound, err
	}
	for s, offset := range c.SkipTo {
		w.Offsets[s] = max(w.Offsets[s], offset)
	}
	w.Signer = cmp.Or(c.Signer, w.Signer)
	return fsm.Result{}, revise(tx, &w)
}

func applySave(tx *fsm.Tx, c Save) (fsm.Result, error) {
	w, exists, err := read(tx.W, tx.Group, c.Name)
	switch {
	case err != nil || !exists || w.ID != c.ID:
		return notFound, err
	case slices.ContainsFunc(c.Failures, func(f Failure) bool { return len(f.Error) > ErrorBytesMax }):
		return invalid, nil
	}
	for _, p := range c.Delivered {
		w.Offsets[p.Slot] = max(w.Offsets[p.Slot], p.Offset)
	}
	if c.Revision == w.Revision {
		w.Failures = c.Failures
	}
	return fsm.Result{}, write(tx.W, tx.Group, &w)
}

func applyReseal(tx *fsm.Tx, c Reseal) (fsm.Result, error) {
	w, exists, err := read(tx.W, tx.Group, c.Name)
	switch current := w.ID == c.ID && w.Revision == c.Revision; {
	case err != nil || !exists || !current:
		return fsm.Result{}, err
	case !validSecret(tx, c.Secret) || len(c.OldSecret) > sealedBytesMax:
		return invalid, nil
	}
	w.Secret, w.OldSecret, w.Signer = c.Secret, c.OldSecret, c.Signer
	tx.Erase(keyOf(tx.Group, c.Name), keyOf(tx.Group, c.Name))
	notify(tx)
	return fsm.Result{}, write(tx.W, tx.Group, &w)
}
