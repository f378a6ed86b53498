package user

import (
	"bytes"
	"errors"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire"
)

const (
	kindExported  byte = 0x35 // feature level 5
	aboutImported byte = 95
)

// Exported holds the values that imports last gave an account. If the account has others, they were changed in chatnode.
type Exported struct {
	AsOfMS  int64 // the time of the newest export; at least 1 in a stored row
	Name    string
	Address string
	Guest   bool // feature level 6

	PictureID      string // the importer's identifier of the last picture; feature level 9
	PictureVersion string // its [chat.PictureVersion]
}

// Walk implements [fsm.Walker].
func (e *Exported) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &e.AsOfMS, math.MaxInt64)
	fsm.Text(f, 2, &e.Name)
	fsm.Text(f, 3, &e.Address)
	fsm.Bool(f, 4, &e.Guest)
	fsm.Text(f, 5, &e.PictureID)
	fsm.Text(f, 6, &e.PictureVersion)
}

// FollowExport replaces the row [Exported] of an imported account, and removes the former address if it differs. The caller frees and claims
// the handles first.
type FollowExport struct {
	User                chat.UserID
	Exported            Exported
	Profile, ProfileWas []byte // a Profile that is not empty replaces ProfileWas, but no other
	Vouch               uint64 // unless 0, the [Address.Number] with which the address of an unclaimed account becomes verified
	Picture             []byte // the avatar image that Profile refers to, which is stored only together with it; feature level 9
}

// Walk implements [fsm.Walker].
func (c *FollowExport) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.One(f, 2, &c.Exported)
	fsm.Bytes(f, 3, &c.Profile)
	fsm.Bytes(f, 4, &c.ProfileWas)
	fsm.Uint(f, 5, &c.Vouch, math.MaxUint64)
	fsm.Bytes(f, 6, &c.Picture)
}

// Tag implements [fsm.Command].
func (c FollowExport) Tag() fsm.Tag {
	if c.Exported.PictureID != "" {
		return fsm.TagFollowExport.At(fsm.Level9)
	}
	return fsm.TagFollowExport
}

// AppendBody implements [fsm.Command].
func (c FollowExport) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c FollowExport) user() chat.UserID { return c.User }

func (in *change) followExport(c FollowExport) (fsm.Result, error) {
	was, err := ReadImported(in.W, in.Group, in.User)
	c.Exported.AsOfMS = max(c.Exported.AsOfMS, was.Exported.AsOfMS, 1)
	setsProfile := len(c.Profile) > 0 && bytes.Equal(was.Profile, c.ProfileWas)
	setsPicture := setsProfile && len(c.Picture) > 0
	if !setsPicture { // recording a picture that is not stored would make it look as if the user had removed it
		c.Exported.PictureID, c.Exported.PictureVersion = was.Exported.PictureID, was.Exported.PictureVersion
	}
	row, former, address := fsm.Write(nil, c.Exported), was.Exported.Address, c.Exported.Address
	switch {
	case err != nil:
		return fsm.Result{}, err
	case was.Origin == "" || max(len(row), len(c.Profile)) > ProfileBytesMax:
		return fsm.Refuse(chat.Invalid, "the account was not imported, or its description is too long"), nil
	case in.Flags&(Admin|Roles) != 0 && (address != former || c.Vouch != 0):
		return fsm.Refuse(chat.Forbidden, "an import cannot change the email address of a user who has an administrative role"), nil
	}
	if setsPicture { // first, because it can be rejected
		if res, err := in.picture(SetPicture{Picture: c.Picture, Profile: c.Profile}); err != nil || res.Refused() {
			return res, err
		}
	}
	if former != "" && former != address {
		_, err = in.handle(SetHandle{Handle: former, Remove: true})
		if was.Unclaimed { // a link may have been sent there
			err = errors.Join(err, in.deleteAll(kindTicket, ""))
		}
	}
	err = errors.Join(err, in.followGuest(was.Exported.Guest, c.Exported.Guest))
	if c.Vouch != 0 && was.Unclaimed && slices.Contains(was.Handles, address) && len(was.Addresses) < HandlesMax {
		verified := Address{Address: address, Number: c.Vouch, VerifiedMS: max(in.TimeMS, 1)}
		err = errors.Join(err, set(in.W, in.key(kindAddress, address), fsm.Write(nil, verified)))
	}
	if err = errors.Join(err, set(in.W, in.key(kindExported, ""), row)); err != nil || !setsProfile || setsPicture {
		return fsm.Result{}, err
	}
	return in.profile(SetProfile{Profile: c.Profile})
}

// revokeInvitations invalidates the links that were emailed to an unclaimed account, by changing the stamps of its addresses.
func (in *change) revokeInvitations() error {
	m, err := ReadMailbox(in.W, in.Group, in.User)
	for _, a := range m.Addresses {
		if err == nil && m.Unclaimed {
			a.Number++
			err = set(in.W, in.key(kindAddress, a.Address), fsm.Write(nil, a))
		}
	}
	return err
}

// Imported is what an import needs to know about a user. The fields after Aliases are set only if the account has an origin.
type Imported struct {
	Mailbox
	Origin     string
	Aliases    []string // hashes; they include that of the origin once the account is deleted
	Exported   Exported
	Profile    []byte
	Handles    []string
	DisabledBy Origin // unlike [Account.DisabledBy], also for decisions below feature level 5
}

// Walk implements [fsm.Walker].
func (i *Imported) Walk(f *fsm.Codec) {
	text := func(s *string, f *fsm.Codec) { fsm.Text(f, 1, s) }
	fsm.One(f, 1, &i.Mailbox)
	fsm.Text(f, 2, &i.Origin)
	fsm.List(f, 3, &i.Aliases, AliasesMax+1, text)
	fsm.One(f, 4, &i.Exported)
	fsm.Bytes(f, 5, &i.Profile)
	fsm.List(f, 6, &i.Handles, HandlesMax, text)
	fsm.Uint(f, 7, &i.DisabledBy, uint64(byAnyone))
}

// Claimable reports whether the account may get a link that sets its first password.
func (i *Imported) Claimable() bool {
	return i.Unclaimed && i.Account.Flags&Disabled == 0 && ValidName(i.Account.User)
}

// ReadImported reads [Imported] from a local replica.
func ReadImported(r fsm.Reader, group uint32, u chat.UserID) (i Imported, err error) {
	if i.Mailbox, err = ReadMailbox(r, group, u); err != nil || i.Account.User != u {
		return i, err
	}
	if i.Aliases, err = readAll(r, group, u, kindOriginHash, readName[string]); err != nil {
		return i, err
	}
	origin, imported, err := get(r, userKey(group, u, kindOrigin, ""))
	if !imported {
		return i, err
	}
	var errs [4]error
	i.Origin = string(origin)
	i.Exported, _, errs[0] = find[Exported](r, userKey(group, u, kindExported, ""))
	i.Profile, _, errs[1] = get(r, userKey(group, u, kindProfile, ""))
	i.Handles, errs[2] = readAll(r, group, u, kindHandle, readName[string])
	i.DisabledBy, _, errs[3] = readDisabledBy(r, group, &i.Account)
	return i, errors.Join(errs[:]...)
}

// ImportedQuery asks for [Imported]. It requires feature level 5.
type ImportedQuery struct{ User chat.UserID }

// Request encodes the query.
func (q ImportedQuery) Request() ([]byte, error) {
	return request(aboutImported, string(q.User), wire.Linearizable, "")
}

// Decode decodes the response.
func (ImportedQuery) Decode(b []byte) (Imported, error) { return readRow[Imported](b) }
