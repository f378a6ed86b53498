package humanize

import (
	"fmt"

	"github.com/chatnode/chatnode/chat"
)

// MemberLimit tells an operator what to do about a full conversation. The limit is 0 if it is unknown.
func MemberLimit(conv chat.ConvID, limit int) string {
	raise := fmt.Sprintf("raise it with chatnode conversation update %[1]s --members-max N as its admin, or with chatnode channel update %[1]s --members-max N "+
		"as a server administrator (feature level 5; at most %d for a channel and %d for a group)", conv, chat.LargeChannelMembersMax, chat.GroupMembersMax)
	switch limit {
	case 0:
		return fmt.Sprintf("%s has reached its member limit: %s", conv, raise)
	case chat.LargeChannelMembersMax:
		return fmt.Sprintf("%s has reached the highest member limit, %d: remove members to make room", conv, limit)
	}
	return fmt.Sprintf("%s has reached its member limit of %d: %s", conv, limit, raise)
}
