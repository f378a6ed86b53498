package chat

import (
	"encoding/hex"
	"encoding/json"
)

// Replacement describes an entry whose content an edit has replaced. The server does not return replaced content. It returns the entry
// with the current text, content type, mentions, link preview, custom data and buttons, and without its salt.
type Replacement struct {
	Edit     Seq  // the edit that has the current content
	BodyHash Hash // the hash of the salt and body that were sent, from which the entry's Merkle leaf is computed
}

// Replaced returns nil unless the server has put the content of a later edit in place of the entry's own. The Merkle leaf of such an entry
// does not cover that content. The leaf of the edit does.
func (e *Entry) Replaced() *Replacement {
	// In an encrypted conversation, only a malicious server would send the field, to swap a ciphertext unnoticed.
	if e.Salt != (Salt{}) || e.Body.Title == "" || IsPrivate(e.Conv) {
		return nil
	}
	if e.Type != Message && e.Type != Edit {
		return nil
	}
	var metadata struct {
		Replaced struct {
			Edit     Seq    `json:"edit"`
			BodyHash string `json:"body_hash"`
		} `json:"replaced"`
	}
	_ = json.Unmarshal([]byte(e.Body.Title), &metadata) // malformed metadata has no hash
	hash, err := hex.DecodeString(metadata.Replaced.BodyHash)
	if err != nil || len(hash) != len(Hash{}) {
		return nil
	}
	return &Replacement{Edit: metadata.Replaced.Edit, BodyHash: Hash(hash)}
}

// sentHash returns the hash of the salt and body that the entry was stored with. scratch is as for [BodyHash].
func (e *Entry) sentHash(scratch []byte) Hash {
	switch {
	case e.Erased():
		return e.BodyHash
	case e.Opened != nil:
		return BodyHash(e.Salt, &e.Opened.Stored, scratch)
	}
	if r := e.Replaced(); r != nil {
		return r.BodyHash
	}
	return BodyHash(e.Salt, &e.Body, scratch)
}
