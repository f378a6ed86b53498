package imports

import "github.com/chatnode/chatnode/chat"

// AccountsPath is the route that accepts an [AccountsRequest].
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

	// Disabled is the stored state of an account with the status [Imported]. Older servers omit it.
	Disabled *bool `json:"disabled,omitempty"`
	// SameOrigin reports, for the status [Deleted], whether the deleted account was imported for this person. It is nil if that is unknown.
	SameOrigin *bool `json:"same_origin,omitempty"`
}
