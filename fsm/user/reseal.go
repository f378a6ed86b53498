package user

import (
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// The commands in this file bring stored values up to date with the auth secret. Each names the version that it replaces, and has no effect
// on any other. None contains an unsealed secret, because backups include the Raft log.

// ResealFactor replaces the stored form of an authenticator app's secret. Challenges stay valid, because the factor is the same.
type ResealFactor struct {
	User chat.UserID
	ID   string
	Key  []byte
}

// Walk implements [fsm.Walker].
func (c *ResealFactor) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.Text(f, 2, &c.ID)
	fsm.Bytes(f, 3, &c.Key)
}

// Tag implements [fsm.Command].
func (ResealFactor) Tag() fsm.Tag { return fsm.TagResealFactor }

// AppendBody implements [fsm.Command].
func (c ResealFactor) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c ResealFactor) user() chat.UserID { return c.User }

func (in *change) resealFactor(c ResealFactor) (fsm.Result, error) {
	if len(c.Key) == 0 || len(c.Key) > factorBytesMax {
		return fsm.Refuse(chat.Invalid, "the second factor is malformed or too large"), nil
	}
	x, err := readFactors(in.W, in.Group, in.User)
	app := x.Find(c.ID)
	if err != nil || app == nil || app.IsPasskey() {
		return fsm.Result{}, err
	}
	app.Key = c.Key
	in.Erase(in.key(kindFactors, ""), in.key(kindFactors, ""))
	return fsm.Result{}, in.writeFactors(&x)
}

// AmendTarget replaces the stored form of a push subscription or webhook. Unlike [SetTarget], it keeps the time of the registration and
// the pending notifications.
type AmendTarget struct {
	User       chat.UserID
	Device     chat.DeviceID
	SetMS      int64
	Amendments uint64
	Target     []byte
	Erase      bool // purge the previous form, which has a webhook's secret
}

// Amend returns the command that replaces the JSON of this version of a subscription.
func (t Target) Amend(u chat.UserID, json []byte) AmendTarget {
	return AmendTarget{User: u, Device: t.Device, SetMS: t.SetMS, Amendments: t.Amendments, Target: json}
}

// Walk implements [fsm.Walker].
func (c *AmendTarget) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.Text(f, 2, &c.Device)
	fsm.Uint(f, 3, &c.SetMS, math.MaxInt64)
	fsm.Uint(f, 4, &c.Amendments, math.MaxUint64)
	fsm.Bytes(f, 5, &c.Target)
	fsm.Bool(f, 6, &c.Erase)
}

// Tag implements [fsm.Command].
func (AmendTarget) Tag() fsm.Tag { return fsm.TagAmendTarget }

// AppendBody implements [fsm.Command].
func (c AmendTarget) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c AmendTarget) user() chat.UserID { return c.User }

// amendedBytesMax leaves room for the fields that feature level 10 adds to a subscription of the maximum size.
const amendedBytesMax = TargetBytesMax + 512

func (in *change) amendTarget(c AmendTarget) (fsm.Result, error) {
	if len(c.Target) == 0 || len(c.Target) > amendedBytesMax {
		return fsm.Refuse(chat.Invalid, "the push subscription is empty or too large"), nil
	}
	key := in.key(kindTarget, string(c.Device))
	t, found, err := find[Target](in.W, key)
	current := t.SetMS == c.SetMS && t.Amendments == c.Amendments
	if err != nil || !found || !current {
		return fsm.Result{}, err
	}
	if c.Erase {
		in.Erase(key, key)
	}
	t.JSON, t.Amendments = c.Target, t.Amendments+1
	return fsm.Result{}, set(in.W, key, fsm.Write(nil, t))
}

// AdoptVisitorAddress changes [VisitorAddress.Signer].
type AdoptVisitorAddress struct {
	User   chat.UserID
	Was    string
	Signer string
}

// Walk implements [fsm.Walker].
func (c *AdoptVisitorAddress) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.Text(f, 2, &c.Was)
	fsm.Text(f, 3, &c.Signer)
}

// Tag implements [fsm.Command].
func (AdoptVisitorAddress) Tag() fsm.Tag { return fsm.TagAdoptVisitorAddress }

// AppendBody implements [fsm.Command].
func (c AdoptVisitorAddress) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c AdoptVisitorAddress) user() chat.UserID { return c.User }

func (in *change) adoptVisitorAddress(c AdoptVisitorAddress) (fsm.Result, error) {
	a, found, err := ReadVisitorAddress(in.W, in.Group, in.User)
	if err != nil || !found || a.Signer != c.Was {
		return fsm.Result{}, err
	}
	a.Signer = c.Signer
	return fsm.Result{}, set(in.W, in.key(kindVisitorAddress, ""), fsm.Write(nil, a))
}

// ReadVisitorAddress reads a user's [VisitorAddress] from a local replica.
func ReadVisitorAddress(r fsm.Reader, group uint32, u chat.UserID) (a VisitorAddress, found bool, err error) {
	return find[VisitorAddress](r, userKey(group, u, kindVisitorAddress, ""))
}

// ReadFactorList reads a user's second factors from a local replica.
func ReadFactorList(r fsm.Reader, group uint32, u chat.UserID) ([]Factor, error) {
	x, err := readFactors(r, group, u)
	return x.List, err
}

// ReadAccounts reads the page of a Raft group's accounts that follows the given user from a local replica.
func ReadAccounts(r fsm.Reader, group uint32, after chat.UserID) ([]Account, error) {
	b, err := accounts(nil, r, group, after)
	if err != nil {
		return nil, err
	}
	return AccountsQuery{}.Decode(b)
}
