package webhook

import (
	"math"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/shard"
)

// Put creates a webhook, or changes the settings of an existing one, which keeps its secret and its offsets. The result has data if the
// webhook is the one that this command, or an earlier attempt of it, has created.
type Put struct {
	Name     string
	Settings Settings
	Signer   string // replaces [Webhook.Signer] unless it is ""; feature level 10

	// These fields are used only if the webhook is new.
	ID      uint64
	Secret  string
	Offsets []changes.Offset
}

// Tag implements [fsm.Command].
func (c Put) Tag() fsm.Tag { return withSigner(fsm.TagPutWebhook, c.Signer) }

func withSigner(tag fsm.Tag, signer string) fsm.Tag {
	if signer != "" {
		return tag.At(fsm.Level10)
	}
	return tag
}

// AppendBody implements [fsm.Command].
func (c Put) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *Put) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Name)
	fsm.One(f, 2, &c.Settings)
	fsm.Uint(f, 3, &c.ID, math.MaxUint64)
	fsm.Text(f, 4, &c.Secret)
	walkOffsets(f, 5, &c.Offsets)
	fsm.Text(f, 6, &c.Signer)
}

// Delete deletes a webhook. It succeeds if there is none, so that it can be retried. The result has data if there was one.
type Delete struct{ Name string }

// Tag implements [fsm.Command].
func (Delete) Tag() fsm.Tag { return fsm.TagDeleteWebhook }

// AppendBody implements [fsm.Command].
func (c Delete) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *Delete) Walk(f *fsm.Codec) { fsm.Text(f, 1, &c.Name) }

// Rotate replaces the secret of a webhook. Requests are also signed with the previous secret for OverlapMS.
type Rotate struct {
	Name      string
	Secret    string
	OverlapMS int64
}

// Tag implements [fsm.Command].
func (Rotate) Tag() fsm.Tag { return fsm.TagRotateWebhook }

// AppendBody implements [fsm.Command].
func (c Rotate) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *Rotate) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Name)
	fsm.Text(f, 2, &c.Secret)
	fsm.Uint(f, 3, &c.OverlapMS, 1<<48)
}

// Resume restarts the lanes of a webhook. If SkipTo is set, the entries before those offsets are never delivered.
type Resume struct {
	Name   string
	SkipTo []changes.Offset
	Signer string // as in [Put]
}

// Tag implements [fsm.Command].
func (c Resume) Tag() fsm.Tag { return withSigner(fsm.TagResumeWebhook, c.Signer) }

// Identity implements [fsm.Varying]. Each attempt skips to the current end of the change stream.
func (c Resume) Identity() fsm.Command {
	c.SkipTo = make([]changes.Offset, len(c.SkipTo))
	return c
}

// AppendBody implements [fsm.Command].
func (c Resume) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *Resume) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Name)
	walkOffsets(f, 2, &c.SkipTo)
	fsm.Text(f, 3, &c.Signer)
}

// Save records the progress of a webhook's lanes. Offsets only rise, because a former leader may still be delivering. Failures replaces
// the stored failures, unless an operator has changed the webhook since Revision.
type Save struct {
	Name      string
	ID        uint64
	Revision  uint64
	Delivered []changes.Position
	Failures  []Failure
}

// Tag implements [fsm.Command].
func (Save) Tag() fsm.Tag { return fsm.TagSaveWebhook }

// AppendBody implements [fsm.Command].
func (c Save) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *Save) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Name)
	fsm.Uint(f, 2, &c.ID, math.MaxUint64)
	fsm.Uint(f, 3, &c.Revision, math.MaxUint64)
	fsm.List(f, 4, &c.Delivered, shard.Slots, (*changes.Position).Walk)
	fsm.List(f, 5, &c.Failures, LanesMax, (*Failure).Walk)
}

// Reseal brings the stored form of a webhook's secrets and its signer up to date with the auth secret. It has no effect if an operator has
// changed the webhook since Revision, and it restarts no stopped lane.
type Reseal struct {
	Name      string
	ID        uint64
	Revision  uint64
	Secret    string
	OldSecret string
	Signer    string
}

// Tag implements [fsm.Command].
func (Reseal) Tag() fsm.Tag { return fsm.TagResealWebhook }

// AppendBody implements [fsm.Command].
func (c Reseal) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *Reseal) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Name)
	fsm.Uint(f, 2, &c.ID, math.MaxUint64)
	fsm.Uint(f, 3, &c.Revision, math.MaxUint64)
	fsm.Text(f, 4, &c.Secret)
	fsm.Text(f, 5, &c.OldSecret)
	fsm.Text(f, 6, &c.Signer)
}
