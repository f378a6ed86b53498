package sealed

import (
	"crypto/hmac"
	"crypto/sha256"
	"iter"
	"slices"
	"strconv"
	"strings"

	"github.com/chatnode/chatnode/chat"
)

const padTo = 64

// Text is the plaintext of a message, edit, deletion or reaction.
type Text struct {
	Type   chat.EntryType // the entry's type
	Target chat.Seq       // the message that is replied to or changed; 0 if none
	ID     chat.ClientID  // identifies the message for replay detection; keep it when re-encrypting

	// Seen is the length, in entries, of the history that the sender had read. It is 0 if the sender had read no
	// entries.
	Seen chat.Seq
	Root chat.Hash // the Merkle root of the first Seen entries; the recipient must check the root against its own history

	Content
}

// head returns the AES-GCM associated data that binds a message to its key, type, target, sender, device and ID.
func (t *Text) head(k *convKey, sender chat.UserID, device DeviceID) []byte {
	b := append(append([]byte("chatnode text 1"), k.state[:]...), byte(t.Type))
	return append(append(str8(u64(b, t.Target), sender), device[:]...), t.ID[:]...)
}

// signed returns the bytes that the sender signs. They include the content only as a salted hash.
func (t *Text) signed(head, salt, content []byte) []byte {
	sum := sha256.Sum256(slices.Concat(salt, content))
	return slices.Concat(head, u64(nil, t.Seen), t.Root[:], sum[:])
}

// Seal signs t with the keys of the device d, encrypts t with the latest conversation key, and returns the text to
// send to the server. Check [Conv.MayWrite] and [Conv.Due] first.
func (c *Conv) Seal(d *Device, t *Text) (string, error) {
	k := c.keyBefore(c.seen + 1)
	if k == nil || k.secret == nil {
		return "", ErrNoSecret
	}
	if code, _ := t.Check(t.Type); code != chat.OK {
		return "", ErrMalformed
	}
	return k.seal(d, t, t.encode()), nil
}

func (k *convKey) seal(d *Device, t *Text, content []byte) string {
	var salt [16]byte
	random(salt[:])
	head := t.head(k, d.user, d.id)
	signature := d.signature(t.signed(head, salt[:], content))
	inner := slices.Concat(u64(nil, t.Seen), t.Root[:], salt[:], signature[:], content)
	inner = append(inner, make([]byte, -len(inner)&(padTo-1))...)
	text := strconv.FormatUint(uint64(k.seq), 10) + "." +
		encode(slices.Concat([]byte{form}, t.ID[:], d.id[:], encrypt(k.derive(k.secret, "text"), inner, head)))
	if t.Type == chat.React {
		return k.tagger(t.Target)(t.Text) + "." + text
	}
	return text
}

// Open decrypts and validates an entry. All key and membership entries before e must have been passed to
// [Conv.Add]. The caller must still check [Text.Root].
//
// If Open returns a [MissingError], read the sender's key log and try again. If the error persists, the signing
// device does not belong to the sender.
func (c *Conv) Open(e *chat.Entry, logs Logs) (*Text, error) {
	return c.open(e, logs, (*convKey).decrypt)
}

func (k *convKey) decrypt(sealed, head []byte) ([]byte, error) {
	if k.secret == nil {
		return nil, ErrNoSecret
	}
	inner, ok := decrypt(k.derive(k.secret, "text"), sealed, head)
	if !ok {
		return nil, ErrSignature
	}
	return inner, nil
}

// open validates an encrypted entry. The function `reveal` supplies the decrypted payload.
func (c *Conv) open(e *chat.Entry, logs Logs, reveal func(k *convKey, sealed, head []byte) ([]byte, error)) (*Text, error) {
	t := &Text{Type: e.Type, Target: e.Target}
	tag, key, r := split(e)
	var device DeviceID
	r.require(r.u8() == form)
	r.fill(t.ID[:])
	r.fill(device[:])
	k := c.keyBefore(e.Seq)
	switch {
	case r.bad:
		return nil, ErrMalformed
	case k == nil || key != strconv.FormatUint(uint64(k.seq), 10) || c.leftBetween(k.seq, e.Seq):
		return nil, ErrOldKey
	}
	writer := c.members[e.Sender].at(k.seq)
	if writer.role < chat.Writer {
		return nil, ErrRole
	}
	head := t.head(k, e.Sender, device)
	inner, err := reveal(k, r.rest, head)
	if err != nil {
		return nil, err
	}
	message, signature, ok := t.read(head, inner)
	if !ok || t.Seen >= e.Seq || t.Type == chat.React && k.secret != nil && tag != k.tagger(t.Target)(t.Text) {
		return nil, ErrMalformed
	}
	l := logs(e.Sender)
	switch card := l.since(writer.number, device); {
	case l.cards[device] == nil:
		return nil, &MissingError{e.Sender}
	case card == nil:
		return nil, ErrDevice
	case !verify(card.sign, message, &signature):
		return nil, ErrSignature
	case !c.texts.first(e.Sender, t.ID, e.Seq):
		return nil, ErrRepeat
	}
	return t, nil
}

// split parses the text of an encrypted entry into three parts: the opaque tag by which the server counts reactions,
// the reference to the encryption key, and the binary payload.
func split(e *chat.Entry) (tag, key string, r *reader) {
	text := e.Body.Text
	if e.Type == chat.React {
		tag, text, _ = strings.Cut(text, ".")
	}
	key, text, _ = strings.Cut(text, ".")
	b, ok := decode(text)
	return tag, key, &reader{rest: b, bad: !ok}
}

// read parses the decrypted payload into t, and returns the signed bytes and the signature.
func (t *Text) read(head, inner []byte) (message []byte, signature [64]byte, ok bool) {
	r := reader{rest: inner}
	t.Seen = chat.Seq(r.u64())
	r.fill(t.Root[:])
	salt := r.take(16)
	r.fill(signature[:])
	content := r.rest
	t.Content.read(&r)
	r.require(len(inner)%padTo == 0 && len(r.rest) < padTo && allZero(r.rest) && (t.Seen > 0 || t.Root == chat.Hash{}))
	if code, _ := t.Check(t.Type); r.bad || code != chat.OK {
		return nil, signature, false
	}
	return t.signed(head, salt, content[:len(content)-len(r.rest)]), signature, true
}

var withoutSelectors = strings.NewReplacer("\ufe0e", "", "\ufe0f", "")

// tagger returns a function that computes the tag of an emoji for one message. A tag is an opaque value that lets the
// server count equal reactions without learning the emoji. An empty emoji, which removes a reaction, has no tag.
func (k *convKey) tagger(message chat.Seq) func(emoji string) string {
	key := k.derive(k.secret, "tag")
	mac := hmac.New(sha256.New, key[:])
	return func(emoji string) string {
		if emoji == "" {
			return ""
		}
		mac.Reset()
		mac.Write(append(u64(nil, message), withoutSelectors.Replace(emoji)...))
		return encode(mac.Sum(nil)[:12])
	}
}

// Taggers yields one function for each known key that may have been used for reactions to the given message, oldest key
// first. Each function returns an emoji's tag under that key. A tag is the opaque value that the server sees in place
// of the emoji. To find the emoji for a tag, call each function with every possible emoji until the result matches.
func (c *Conv) Taggers(message chat.Seq) iter.Seq[func(emoji string) string] {
	return func(yield func(func(string) string) bool) {
		after, _ := c.findKey(message)
		for _, k := range c.keys[max(after-1, 0):] {
			if k.secret != nil && !yield(k.tagger(message)) {
				return
			}
		}
	}
}

// repeats detects replayed encrypted messages. It remembers the sequence numbers of the most recently decrypted
// messages: at least repeatsMax and at most twice as many.
type repeats struct{ newer, older map[textName]chat.Seq }

const repeatsMax = 1 << 14

type textName struct {
	sender chat.UserID
	id     chat.ClientID
}

// first records a message, and reports whether no earlier entry with the same sender and ID is known.
func (r *repeats) first(sender chat.UserID, id chat.ClientID, seq chat.Seq) bool {
	name := textName{chat.UserID(strings.Clone(string(sender))), id}
	for _, known := range []map[textName]chat.Seq{r.newer, r.older} {
		if at, ok := known[name]; ok && at < seq {
			return false
		}
	}
	if r.newer == nil || len(r.newer) >= repeatsMax {
		r.newer, r.older = make(map[textName]chat.Seq), r.newer
	}
	r.newer[name] = seq
	return true
}
