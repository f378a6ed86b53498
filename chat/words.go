package chat

import "strconv"

// The names of the enumerated values in the client protocol. String returns them; the binary encodings use the
// numbers.
var (
	entryTypeWords = [...]string{
		Created: "created", Message: "message", MemberAdded: "member_added",
		MemberRemoved: "member_removed", RoleChanged: "role_changed",
		Edit: "edit", Redact: "redact", React: "react", Key: "key",
	}
	kindWords   = [...]string{Direct: "direct", Group: "group", Channel: "channel"}
	roleWords   = [...]string{NoRole: "none", Reader: "reader", Writer: "writer", Admin: "admin", Owner: "owner"}
	policyWords = [...]string{FromJoin: "from_join", AllHistory: "all"}
)

// String returns the type's name in the client protocol, such as "member_added", or its number if the type is
// unknown.
func (t EntryType) String() string { return word(entryTypeWords[:], uint8(t)) }

// String returns the kind's name in the client protocol, such as "group".
func (k Kind) String() string { return word(kindWords[:], uint8(k)) }

// String returns the role's name in the client protocol, such as "writer".
func (r Role) String() string { return word(roleWords[:], uint8(r)) }

// String returns the policy's name in the client protocol: "from_join" or "all".
func (p HistoryPolicy) String() string { return word(policyWords[:], uint8(p)) }

func word(words []string, n uint8) string {
	if int(n) < len(words) && words[n] != "" {
		return words[n]
	}
	return strconv.Itoa(int(n))
}
