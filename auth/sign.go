package auth

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"strings"

	"github.com/chatnode/chatnode/chat"
)

// macBytes is the length to which the HMAC of a signed token is truncated.
const macBytes = 16

// SignValue returns a signed token that contains body. The body is not encrypted. The token begins with the prefix given in
// `kind`, and is valid only for the given purpose.
func (s *HS256) SignValue(kind, purpose string, body []byte) string {
	return sign(s.key, kind, purpose, body)
}

func sign(secret []byte, kind, purpose string, body []byte) string {
	return kind + base64.RawURLEncoding.EncodeToString(append(mac(secret, kind, purpose, body), body...))
}

// VerifyValue verifies a token created by [HS256.SignValue] with the signing secret or any accepted secret, and returns its body.
func (s *HS256) VerifyValue(kind, purpose, text string) (body []byte, ok bool) {
	text, found := strings.CutPrefix(text, kind)
	b, err := base64.RawURLEncoding.Strict().DecodeString(text)
	if !found || err != nil || len(b) < macBytes {
		return nil, false
	}
	for _, key := range s.keys.Keys {
		if secret, is := key.([]byte); is && hmac.Equal(b[:macBytes], mac(secret, kind, purpose, b[macBytes:])) {
			return b[macBytes:], true
		}
	}
	return nil, false
}

// Derive returns a deterministic code for purpose and body that cannot be predicted without the secret.
func (s *HS256) Derive(purpose string, body []byte) string {
	return base64.RawURLEncoding.EncodeToString(mac(s.key, kindDerived, purpose, body))
}

// Seeds derives keys for the given purpose, one from each accepted secret. The first key is derived from the signing secret,
// and is the same on all nodes.
func (s *HS256) Seeds(purpose string) (all [][]byte) {
	for _, key := range s.keys.Keys {
		all = append(all, s.proof(key.([]byte), []byte("seed\x00"+purpose)))
	}
	return all
}

func mac(secret []byte, kind, purpose string, body []byte) []byte {
	h := hmac.New(sha256.New, secret)
	// The leading zero byte separates this input from JWTs, which begin with Base64. Writing to a hash never fails.
	h.Write([]byte("\x00chatnode\x00" + kind + "\x00" + purpose + "\x00"))
	h.Write(body)
	return h.Sum(nil)[:macBytes]
}

// Each signed token starts with one of these prefixes, which shows what kind of token it is.
const (
	kindRefresh = "cnr_" // a refresh token
	kindKey     = "cnk_" // an API key, which is used directly as a bearer token
	kindInvite  = "cni_" // an invitation for one user to register
	kindTicket  = "cnt_" // a single-use sign-in ticket
	kindDerived = "cnd_" // used only as HMAC input by Derive
)

// SessionToken is the content of a refresh token or an API key.
type SessionToken struct {
	User       chat.UserID
	Device     chat.DeviceID
	Epoch      uint64 // identifies the session
	Generation uint64 // increases with each refresh; 0 for an API key
	Scopes     uint64 // the [Scopes] of an API key
}

// SignSession returns t as a signed token. Only the cluster with the given ID accepts the token. A cluster that was restored
// from a backup has a different ID.
func (s *HS256) SignSession(cluster string, t SessionToken) string {
	return s.SignValue(kindOf(t.Generation == 0), cluster, t.encode())
}

func (t SessionToken) encode() []byte {
	b := append([]byte{byte(len(t.User))}, t.User...)
	b = append(append(b, byte(len(t.Device))), t.Device...)
	for _, n := range []uint64{t.Epoch, t.Generation, t.Scopes} {
		b = binary.AppendUvarint(b, n)
	}
	return b
}

func kindOf(key bool) string {
	if key {
		return kindKey
	}
	return kindRefresh
}

// IsKey reports whether a bearer token has the format of an API key.
func IsKey(token string) bool { return strings.HasPrefix(token, kindKey) }

// VerifySession verifies and decodes a refresh token or an API key.
func (s *HS256) VerifySession(cluster, text string) (t SessionToken, ok bool) {
	b, ok := s.VerifyValue(kindOf(IsKey(text)), cluster, text)
	if !ok {
		return t, false
	}
	return decodeSession(b), true
}

// decodeSession decodes bytes that were already authenticated, and therefore does not validate them.
func decodeSession(b []byte) (t SessionToken) {
	n := 1 + int(b[0])
	t.User, b = chat.UserID(b[1:n]), b[n:]
	n = 1 + int(b[0])
	t.Device, b = chat.DeviceID(b[1:n]), b[n:]
	for _, field := range []*uint64{&t.Epoch, &t.Generation, &t.Scopes} {
		v, n := binary.Uvarint(b)
		*field, b = v, b[n:]
	}
	return t
}

// Ticket is the content of a single-use sign-in token.
type Ticket struct {
	User   chat.UserID
	Number uint64 // a random number; the account records which numbers are still valid
}

// SignTicket returns t as a signed token for the given cluster.
func (s *HS256) SignTicket(cluster string, t Ticket) string {
	return s.SignValue(kindTicket, cluster, append(binary.BigEndian.AppendUint64(nil, t.Number), t.User...))
}

// VerifyTicket verifies and decodes a token from [HS256.SignTicket]. The caller must check that the ticket is unused.
func (s *HS256) VerifyTicket(cluster, text string) (t Ticket, ok bool) {
	b, ok := s.VerifyValue(kindTicket, cluster, text)
	if !ok {
		return t, false
	}
	return Ticket{User: chat.UserID(b[8:]), Number: binary.BigEndian.Uint64(b)}, true
}

// Invitation allows one user to register before EndsMS, a time in Unix milliseconds.
type Invitation struct {
	Number  uint64 // a random number that is recorded to prevent reuse
	EndsMS  int64
	Session uint64 // the epoch of the session that created it, if any; feature level 6
	Guest   bool   // it creates a guest; feature level 6
}

// SignInvitation returns i as a signed token for the given cluster.
func (s *HS256) SignInvitation(cluster string, i Invitation) string {
	b := binary.AppendUvarint(binary.BigEndian.AppendUint64(nil, i.Number), uint64(i.EndsMS))
	if i.Session != 0 || i.Guest {
		b = binary.AppendUvarint(b, i.Session)
	}
	if i.Guest {
		b = append(b, 1)
	}
	return s.SignValue(kindInvite, cluster, b)
}

// VerifyInvitation verifies and decodes a token from [HS256.SignInvitation]. The caller must check that the invitation is
// unused and has not expired.
func (s *HS256) VerifyInvitation(cluster, text string) (i Invitation, ok bool) {
	b, ok := s.VerifyValue(kindInvite, cluster, text)
	if !ok {
		return i, false
	}
	ends, n := binary.Uvarint(b[8:])
	session, m := binary.Uvarint(b[8+n:]) // 0 if it is absent
	return Invitation{Number: binary.BigEndian.Uint64(b), EndsMS: int64(ends), Session: session, Guest: len(b) > 8+n+m}, true
}
