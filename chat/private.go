package chat

import (
	"strconv"
	"strings"
)

// privatePrefix starts the ID of every private conversation. Because the ID itself marks the conversation as
// encrypted, a malicious server cannot trick a client into sending plaintext to it. The prefix cannot collide
// with a direct conversation ID, because a user ID is never empty.
const privatePrefix = directPrefix + directSeparator

// Limits for private (end-to-end encrypted) conversations. All replicas must enforce the same values.
const (
	StatementBytesMax     = 128 << 10 // maximum size of the statement in a [Key] entry
	UserStatementBytesMax = 16 << 10  // maximum size of a statement in a user's key log (see [KeyLogID])
	BoxBytesMax           = 2048      // maximum size of a wrapped key ([Box])
	UserBoxesMax          = 34        // maximum wrapped keys in one statement of a user's key log: 32 for devices and 2 for recovery codes
	SealedActBytesMax     = 1 << 10   // maximum size of an encrypted reaction or deletion
	ReactionTagBytes      = 16        // length of a reaction tag; see [CutReaction]
)

// IsPrivate reports whether conv is the ID of a private conversation. A private conversation is end-to-end
// encrypted, so only its members can read it. See docs/guides/end-to-end-encryption.md.
func IsPrivate[T ~string | ~[]byte](conv T) bool {
	return len(conv) >= len(privatePrefix) && string(conv[:len(privatePrefix)]) == privatePrefix
}

// PrivateID returns the ID of the private group conversation with the given name. The name must not contain "~".
func PrivateID(name string) ConvID { return ConvID(privatePrefix + name) }

// PrivateDirectID returns the ID of the private direct conversation between two users. The order of the
// arguments does not matter.
func PrivateDirectID(a, b UserID) ConvID { return privatePrefix + DirectID(a, b)[len(directPrefix):] }

// IsPrivateGroup reports whether conv is a valid ID for a private group conversation.
func IsPrivateGroup(conv ConvID) bool {
	name, private := strings.CutPrefix(string(conv), privatePrefix)
	return private && name != "" && ValidID(conv) && !strings.Contains(name, directSeparator)
}

// KeyLogID returns the ID of a user's key log. A key log is a special conversation that records the user's
// devices and encryption keys.
func KeyLogID(user UserID) ConvID { return directPrefix + ConvID(user) }

// KeyLogUser returns the owner of the key log whose ID is conv (see [KeyLogID]). It returns "" if conv is not the ID
// of a key log.
func KeyLogUser(conv ConvID) UserID {
	if user, ok := strings.CutPrefix(string(conv), directPrefix); ok && ValidUserID(user) {
		return UserID(user)
	}
	return ""
}

// Box is a wrapped key: a secret that is encrypted for one recipient.
type Box struct {
	Seq Seq    // sequence number of the [Key] entry that the wrapped key belongs to; 0 in a request
	For string // the recipient: a user ID in a conversation, or a device ID in a key log
	Box string // the encrypted secret in base64url; empty if the member gets no key
}

// IsBase64URL reports whether text contains only characters of the base64url alphabet.
func IsBase64URL[T ~string | ~[]byte](text T) bool {
	for i := range len(text) {
		if b := text[i]; (b|0x20 < 'a' || b|0x20 > 'z') && (b < '0' || b > '9') && b != '-' && b != '_' {
			return false
		}
	}
	return true
}

// sealedDigitsMin is the minimum length of a ciphertext, so that plaintext such as "1.ok" is not mistaken for
// one. The IDs and the signature in a real ciphertext are longer than this.
const sealedDigitsMin = 128

// SealedUnder returns the sequence number of the [Key] entry that introduced the key with which `text` was encrypted.
// It returns 0 if text does not have the format of an encrypted message.
func SealedUnder[T ~string | ~[]byte](text T) Seq {
	const seqDigitsMax = 16
	number, _, found := strings.Cut(string(text[:min(len(text), seqDigitsMax+1)]), ".")
	seq, err := strconv.ParseUint(number, 10, 53)
	if !found || err != nil || number[0] == '0' {
		return 0
	}
	if digits := text[len(number)+1:]; len(digits) < sealedDigitsMin || !IsBase64URL(digits) {
		return 0
	}
	return Seq(seq)
}

// CutReaction splits an encrypted reaction into its tag and its ciphertext. The tag is an opaque value that lets the
// server count equal reactions without learning the emoji. The tag is empty if the entry removes a reaction. Both
// results are empty if text is not an encrypted reaction.
func CutReaction(text string) (tag, sealed string) {
	tag, sealed, _ = strings.Cut(text, ".")
	if tag != "" && len(tag) != ReactionTagBytes || !IsBase64URL(tag) || SealedUnder(sealed) == 0 {
		return "", ""
	}
	return tag, sealed
}

// HasKeys reports whether conv can contain [Key] entries, that is, whether it is a private (end-to-end encrypted)
// conversation or a user's key log (see [KeyLogID]).
func HasKeys(conv ConvID) bool { return IsPrivate(conv) || KeyLogUser(conv) != "" }

// CountedReaction returns the value by which the server groups and counts reactions, given the text of a [React]
// entry. In a private conversation, that value is the reaction's tag (see [CutReaction]). In other conversations, it
// is the text itself.
func CountedReaction(conv ConvID, text string) string {
	if IsPrivate(conv) {
		text, _ = CutReaction(text)
	}
	return text
}

// IsSealed reports whether the attachment reveals nothing except its upload ID, as private conversations
// require. The real name and the other metadata belong in the encrypted message.
func (a *Attachment) IsSealed() bool {
	told := a.URL + a.Reference + a.Alt + a.Blur + a.Wave
	return a.File != "" && (a.Name == "file" || a.Name == "sealed") && told == "" && a.Width == 0 && a.Height == 0 && a.DurationMS == 0
}
