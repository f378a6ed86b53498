package imports

import (
	"crypto/sha256"
	"fmt"

	"github.com/chatnode/chatnode/chat"
)

// AccountsPath is the route that accepts an [AccountsRequest]. A GET request returns an [AccountsPage].
const AccountsPath = "/v1/admin/users/import"

// AccountsRequest creates placeholder accounts, which nobody can sign in to until an administrator or an identity provider grants it.
type AccountsRequest struct {
	Users  []Account `json:"users"`
	DryRun bool      `json:"dry_run,omitempty"` // only report the status of each name
}

// Account describes a placeholder account.
type Account struct {
	User     chat.UserID `json:"user"`
	Origin   string      `json:"origin"` // identifies the person in the other system, so that a later request recognizes the account
	Name     string      `json:"name,omitempty"`
	Disabled bool        `json:"disabled,omitempty"`

	Email  string `json:"email,omitempty"`
	AsOfMS int64  `json:"as_of,omitempty"`  // when this description was true; an older one than the last changes nothing; 0 implies Latest
	Latest bool   `json:"latest,omitempty"` // the description is current, whatever AsOfMS says
	Alias  bool   `json:"alias,omitempty"`  // only record that Origin also identifies the existing user

	SlackID string `json:"slack_id,omitempty"` // lets incoming webhooks mention the user by this ID, unless another user already has it

	Guest bool `json:"guest,omitempty"`

	Picture *Picture `json:"picture,omitempty"` // see [AccountsPage.Pictures]
}

// Picture is the profile picture of an [Account]. It replaces only an earlier imported one.
type Picture struct {
	ID    string `json:"id"`              // up to [SourceBytesMax] bytes that change whenever the image does
	Image []byte `json:"image,omitempty"` // a dry run may omit it, to find out whether it is needed
}

// AccountsResponse has one element for each account of the request, in the same order.
type AccountsResponse struct {
	Users []AccountState `json:"users"`
}

// Status is the outcome for one [Account].
type Status string

// The statuses of accounts.
const (
	Available Status = "available" // in a dry run: the account would be created
	Imported  Status = "imported"  // this request or an earlier one with the same origin created the account
	Taken     Status = "taken"     // the name belongs to another account, which is unchanged
	Deleted   Status = "deleted"   // the name or the origin belonged to a deleted account and cannot be used again
)

// AccountState is the response to an [Account].
type AccountState struct {
	User      chat.UserID `json:"user"`
	Status    Status      `json:"status"`
	Claimable bool        `json:"claimable,omitempty"` // the account is imported and enabled, and is waiting for its first password

	// Disabled is the stored state of an account with the status [Imported].
	Disabled *bool `json:"disabled,omitempty"`
	// SameOrigin reports, for the status [Deleted], whether the deleted account was imported for this person. It is nil if that is unknown.
	SameOrigin *bool `json:"same_origin,omitempty"`

	Changes Changes `json:"changes,omitzero"`

	// EmailOwner is, in a dry run, another account that has [Account.Email]. It may belong to the same person.
	EmailOwner    chat.UserID `json:"email_owner,omitempty"`
	EmailVerified bool        `json:"email_verified,omitempty"` // that account has verified the address

	Guest bool `json:"guest,omitempty"` // the account is a guest
}

// Changes reports what became, or in a dry run would become, of the values that differ from those of the last import.
type Changes struct {
	Name     Outcome `json:"name,omitempty"`
	Email    Outcome `json:"email,omitempty"`
	Disabled Outcome `json:"disabled,omitempty"`
	Picture  Outcome `json:"picture,omitempty"`
}

// Outcome is the result for one value of an [Account].
type Outcome string

// The outcomes.
const (
	Updated     Outcome = "updated"
	Kept        Outcome = "kept"        // the value has been changed in chatnode
	Outdated    Outcome = "outdated"    // an earlier import had a newer description
	Unverified  Outcome = "unverified"  // the address was stored, but the user must verify it
	InUse       Outcome = "in_use"      // another account has the address, or this one has too many
	Malformed   Outcome = "malformed"   // the address or the picture is not valid
	Protected   Outcome = "protected"   // the account has an administrative role
	Unsupported Outcome = "unsupported" // no supported server returns it
)

// AccountsPage is a part of the list of accounts that imports have created or used. A page can be empty without being the last.
type AccountsPage struct {
	Users   []KnownAccount `json:"users"`
	Next    chat.UserID    `json:"next,omitempty"`    // the query parameter `after` for the next page
	Updates bool           `json:"updates,omitempty"` // the feature level allows all fields of [Account] except Guest and Picture
	Guests  bool           `json:"guests,omitempty"`  // the feature level allows [Account.Guest]
	Issuers []Issuer       `json:"issuers,omitempty"`

	Permissions bool `json:"permissions,omitempty"` // the feature level allows [Entry.Permissions]
	Pictures    bool `json:"pictures,omitempty"`    // the feature level allows [Account.Picture]
}

// KnownAccount is an account that an import has created or used.
type KnownAccount struct {
	User      chat.UserID `json:"user"`
	Origin    string      `json:"origin,omitempty"`  // with which the account was created
	Aliases   []string    `json:"aliases,omitempty"` // the [OriginHash] of each alias, and of the origin of a deleted account
	Name      string      `json:"name,omitempty"`
	Email     string      `json:"email,omitempty"`   // the imported address, if the account still has it
	Tracked   bool        `json:"tracked,omitempty"` // an import has described the account at feature level 5 or later
	Claimable bool        `json:"claimable,omitempty"`
	Deleted   bool        `json:"deleted,omitempty"`

	// Guest is the last imported value of [Account.Guest]. Repeating it does not convert the account.
	Guest *bool `json:"guest,omitempty"`
	// Dormant means that an import has disabled the account of a member, and that no one has claimed it.
	Dormant bool `json:"dormant,omitempty"`
}

// OriginHash returns the form of an origin that outlasts the deletion of its account.
func OriginHash(origin string) string { return fmt.Sprintf("import:%x", sha256.Sum256([]byte(origin))) }

// Issuer describes the user IDs of an identity provider: the prefix, followed by the value of the claim.
type Issuer struct {
	Prefix    string `json:"prefix"`
	UserClaim string `json:"user_claim"`
}

// LinkPath is the route that accepts a [LinkRequest].
const LinkPath = "/v1/admin/users/link"

// LinkRequest replaces the password links of an imported account, unless it has been claimed or disabled.
type LinkRequest struct {
	User   chat.UserID `json:"user"`
	Email  bool        `json:"email,omitempty"`  // also send a link to the account's verified address
	Locale string      `json:"locale,omitempty"` // the language of the email
}

// Link is the response to a [LinkRequest].
type Link struct {
	Ticket      string `json:"ticket,omitempty"`       // empty if the account cannot be claimed
	TicketsKept bool   `json:"tickets_kept,omitempty"` // never set: a new link always replaces the earlier ones
	NotEmailed  string `json:"not_emailed,omitempty"`  // why this recipient got no email
}
