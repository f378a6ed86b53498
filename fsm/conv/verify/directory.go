package verify

import (
	"cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/invariant"
)

// checkListing verifies that a channel in the directory has a listing, and that only former members are recorded as former
// readers. The entries do not show whether a reader left below feature level 4, so a missing record is not an error.
func (v *verifier) checkListing() error {
	var listing rows.Listing
	if _, err := rows.Get(v.r, v.prefix.ListingKey(), &listing); err != nil {
		return err
	}
	if v.row.Listed && listing.Conv != v.row.ID {
		return v.broken("a listed channel is missing from the channel directory")
	}
	lower := v.prefix.Key(nil, rows.KindFormerReader)
	return v.r.Scan(lower, v.prefix.Key(nil, rows.KindFormerReader+1), false, func(key, val []byte) (bool, error) {
		user := chat.UserID(key[len(lower):])
		if member := v.users[user]; member == nil || member.Role != chat.NoRole {
			return false, v.broken("a user is recorded as a former reader, but is not a former member", "user", user)
		}
		return true, rows.Decode(key, val, nil)
	})
}

// countListings verifies that a Raft group has no listings other than those of its listed channels.
func countListings(r fsm.Reader, group uint32, listed int) error {
	all, err := rows.Listings(r, group)
	if err == nil && len(all) != listed {
		err = invariant.Broken("the channel directory contains a channel that is not listed", "listings", len(all), "listed", listed)
	}
	_, versionErr := rows.DirectoryVersion(r, group)
	return cmp.Or(err, versionErr)
}
