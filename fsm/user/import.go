package user

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire/imports"
)

// kindOrigin is the row that holds [ImportAccount.Origin]. It requires feature level 4.
const kindOrigin byte = 0x24

// kindOriginHash precedes the [OriginHash] of an alias, or of the origin of a deleted account. It requires feature level 5.
const kindOriginHash byte = 0x30

// AliasesMax limits the aliases of an account. An operator may map all former employees to one account.
const AliasesMax = 10_000

// ImportAccount creates a placeholder account for a person whose history is imported from another chat system. It never changes an
// existing account, and succeeds for one only if that account has the same origin.
type ImportAccount struct {
	User     chat.UserID
	Origin   string // the importer's identifier of the person
	Profile  []byte
	Disabled bool
}

// Walk implements [fsm.Walker].
func (c *ImportAccount) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.Text(f, 2, &c.Origin)
	fsm.Bytes(f, 3, &c.Profile)
	fsm.Bool(f, 4, &c.Disabled)
}

// Tag implements [fsm.Command].
func (ImportAccount) Tag() fsm.Tag { return fsm.TagImportAccount }

// AppendBody implements [fsm.Command].
func (c ImportAccount) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c ImportAccount) user() chat.UserID { return c.User }

func (in *change) importAccount(c ImportAccount) (fsm.Result, error) {
	if c.Origin == "" || len(c.Origin) > imports.SourceBytesMax || len(c.Profile) > ProfileBytesMax {
		return fsm.Refuse(chat.Invalid, "the origin of the imported account is missing, or its origin or profile is too long"), nil
	}
	key := in.key(kindOrigin, "")
	if in.known {
		origin, _, err := get(in.W, key)
		if err != nil || string(origin) == c.Origin {
			return fsm.Result{}, err
		}
		return fsm.Refuse(chat.Exists, "this name is already taken: choose another"), nil
	}
	if c.Disabled {
		if err := in.disable(ByImport, true); err != nil {
			return fsm.Result{}, err
		}
	}
	if err := set(in.W, key, []byte(c.Origin)); err != nil {
		return fsm.Result{}, err
	}
	if len(c.Profile) == 0 {
		return in.keep()
	}
	return in.put(kindProfile, "", c.Profile, nil, 1)
}

// OriginHash returns what remains of [ImportAccount.Origin] when the account is deleted. It is also the name of a handle, which lets an
// import recognize the person under another user ID.
func OriginHash(origin string) string { return imports.OriginHash(origin) }

// OriginHashOwner owns the handles that [OriginHash] names. No one can register this ID.
const OriginHashOwner chat.UserID = "system:import"

// SlackHandle returns the handle of the imported user with the given Slack ID. It is a hash, because it outlasts the account.
func SlackHandle(id string) string { return "slack-" + OriginHash(id) }

// keepOriginHash lets later imports recognize a user who is being deleted. Call it before the origin is deleted.
func (in *change) keepOriginHash() error {
	origin, imported, err := get(in.W, in.key(kindOrigin, ""))
	if !imported || in.Level < fsm.Level5 {
		return err
	}
	return set(in.W, in.key(kindOriginHash, OriginHash(string(origin))), nil)
}

// AddAlias records that an origin identifies a user whose account was not created with it. The account may be deleted, and is created
// if necessary.
type AddAlias struct {
	User   chat.UserID
	Origin string
}

// Walk implements [fsm.Walker].
func (c *AddAlias) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.Text(f, 2, &c.Origin)
}

// Tag implements [fsm.Command].
func (AddAlias) Tag() fsm.Tag { return fsm.TagAddAlias }

// AppendBody implements [fsm.Command].
func (c AddAlias) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c AddAlias) user() chat.UserID { return c.User }

func (in *change) addAlias(c AddAlias) (fsm.Result, error) {
	hash := OriginHash(c.Origin)
	switch held, err := readAll(in.W, in.Group, in.User, kindOriginHash, readName[string]); {
	case err != nil || slices.Contains(held, hash):
		return fsm.Result{}, err
	case len(held) >= AliasesMax:
		return overLimit("an account can have at most %d import aliases: map fewer users to it", AliasesMax), nil
	}
	if err := set(in.W, in.key(kindOriginHash, hash), nil); err != nil {
		return fsm.Result{}, err
	}
	return in.keep()
}
