package chat

import "encoding/base64"

// Purpose classifies a statement in a user's key log (see [KeyLogID]), so that the server can apply the right rate
// limit and sign-in requirement. The server does not verify the statement's signature; only clients do.
type Purpose uint8

// The purposes of a statement (a signed change to a user's devices or keys). Statements with any purpose other than
// Routine are urgent. They have a separate rate limit, because a user needs them to lock out an attacker.
const (
	Routine   Purpose = 1 // adds a device, or renews or rotates keys
	Denial    Purpose = 2 // disputes a key reset
	TakingOut Purpose = 3 // removes a device other than the one that signs the statement
	StartAnew Purpose = 4 // resets the user's keys
)

// PurposeOf returns the purpose of a statement (a signed change to a user's devices or keys) by parsing the statement's
// header. It returns 0 if text is not a statement. All replicas must agree on the result.
func PurposeOf(text string) Purpose {
	const (
		kindAt, cardBytes                = 1 + 32 + 16 + 64, 221
		begin, change, renew, anew, deny = 1, 2, 3, 4, 5
	)
	b, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || len(b) < kindAt+2 || b[0] != 1 {
		return 0
	}
	goesAt := kindAt + 2 + int(b[kindAt+1])*cardBytes
	switch kind := b[kindAt]; {
	case len(b) <= goesAt:
	case kind == change && b[goesAt] > 0:
		return TakingOut
	case kind == begin, kind == change, kind == renew:
		return Routine
	case kind == anew:
		return StartAnew
	case kind == deny:
		return Denial
	}
	return 0
}
