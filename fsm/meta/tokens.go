package meta

import (
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"fmt"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// Limits of single-use join tokens.
const (
	TokensOpenMax  = 100
	TokenLifeMinMS = 60_000
	TokenLifeMaxMS = 30 * 24 * 3_600_000

	tokensMax = 1000 // includes used tokens, which are kept until they expire
)

// ID returns the public identifier of a token. The token's hash itself must stay secret, because a joining node uses the hash
// to prove that the node has the token.
func (h TokenHash) ID() string {
	sum := sha256.Sum256(append([]byte("chatnode join token id\x00"), h[:]...))
	return hex.EncodeToString(sum[:6])
}

func (h TokenHash) equal(other TokenHash) bool {
	return subtle.ConstantTimeCompare(h[:], other[:]) == 1
}

// CreateToken creates a single-use join token. The command is idempotent.
type CreateToken struct {
	Token  TokenHash
	LifeMS int64
	For    shard.NodeID // the only node that may use the token; "" for any node
}

// RevokeToken deletes a single-use join token.
type RevokeToken struct {
	ID string
}

// Tag implements [fsm.Command].
func (CreateToken) Tag() fsm.Tag { return fsm.TagCreateToken }

// Subjects implements [fsm.Overwriter].
func (c CreateToken) Subjects() []string { return fsm.SubjectOf("token", c.Token.ID()) }

// Tag implements [fsm.Command].
func (RevokeToken) Tag() fsm.Tag { return fsm.TagRevokeToken }

// Subjects implements [fsm.Overwriter].
func (c RevokeToken) Subjects() []string { return fsm.SubjectOf("token", c.ID) }

// AppendBody implements [fsm.Command].
func (c CreateToken) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c RevokeToken) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *CreateToken) Walk(f *fsm.Codec) {
	fsm.Hash(f, 1, c.Token[:])
	fsm.Uint(f, 2, &c.LifeMS, math.MaxInt64)
	fsm.Text(f, 3, &c.For)
}

// Walk implements [fsm.Walker].
func (c *RevokeToken) Walk(f *fsm.Codec) { fsm.Text(f, 1, &c.ID) }

// Token holds the non-secret attributes of a single-use join token.
type Token struct {
	ID        string       `json:"id"`
	ExpiresMS int64        `json:"expires_ms"`
	For       shard.NodeID `json:"for,omitempty"`
	UsedBy    shard.NodeID `json:"used_by,omitempty"`
}

func (t *Token) walk(f *fsm.Codec) {
	fsm.Text(f, 1, &t.ID)
	fsm.Uint(f, 2, &t.ExpiresMS, math.MaxInt64)
	fsm.Text(f, 3, &t.For)
	fsm.Text(f, 4, &t.UsedBy)
}

// tokenRow is the stored form of a single-use join token.
type tokenRow struct {
	Token
	hash TokenHash
}

// Walk implements [fsm.Walker].
func (t *tokenRow) Walk(f *fsm.Codec) {
	t.walk(f)
	fsm.Hash(f, 5, t.hash[:])
}

func readToken(r fsm.Reader, id string) (tokenRow, bool, error) {
	return readRow(r, key(rowToken, id), fsm.Read[tokenRow])
}

func (t *tokenRow) write(w fsm.Writer) error { return set(w, key(rowToken, t.ID), fsm.Write(nil, *t)) }

func readTokens(r fsm.Reader) (all []Token, err error) {
	err = rows(r, rowToken, func(val []byte) error {
		t, err := fsm.Read[tokenRow](val)
		all = append(all, t.Token)
		return corrupt(err)
	})
	return all, err
}

// FindToken returns the hash of the shared or single-use token with the given ID. The function is for use on the local node
// only, and no remote read exposes the hash.
func FindToken(r fsm.Reader, id string) (h TokenHash, ok bool, err error) {
	c, known, err := readCluster(r)
	if err != nil || !known || c.token.ID() == id {
		return c.token, known, err
	}
	t, ok, err := readToken(r, id)
	return t.hash, ok, err
}

// TokenAdmits reports whether a join with the token would pass at the given time, as far as the local replica knows. Only [JoinNode] decides.
func TokenAdmits(r fsm.Reader, token TokenHash, node shard.NodeID, nowMS int64) (bool, error) {
	c, known, err := readCluster(r)
	if err != nil || !known || token.equal(c.token) {
		return known, err
	}
	t, ok, err := readToken(r, token.ID())
	isFor := func(id shard.NodeID) bool { return id == "" || id == node }
	usable := nowMS < t.ExpiresMS && isFor(t.For) && isFor(t.UsedBy)
	return ok && token.equal(t.hash) && usable, err
}

func applyCreateToken(tx *fsm.Tx, d CreateToken) (fsm.Result, error) {
	if d.LifeMS < TokenLifeMinMS || d.LifeMS > TokenLifeMaxMS || d.For != "" && !shard.ValidNodeID(d.For) {
		return fsm.Refuse(chat.Invalid, "a join token must be valid for between 1 minute and 30 days, and its node ID, if set, must be well-formed"), nil
	}
	row := tokenRow{Token{ID: d.Token.ID(), ExpiresMS: tx.TimeMS + d.LifeMS, For: d.For}, d.Token}
	all, err := readTokens(tx.W)
	if err != nil || slices.ContainsFunc(all, func(t Token) bool { return t.ID == row.ID }) {
		return fsm.Result{}, err
	}
	var expired []string
	open := 0
	for _, t := range all {
		if t.ExpiresMS <= tx.TimeMS {
			expired = append(expired, t.ID)
		} else if t.UsedBy == "" {
			open++
		}
	}
	if open >= TokensOpenMax || len(all)-len(expired) >= tokensMax {
		return fsm.Refuse(chat.Conflict,
			fmt.Sprintf("a cluster can have at most %d unused join tokens and %d in total: revoke some first", TokensOpenMax, tokensMax)), nil
	}
	for _, id := range expired {
		if err := tx.W.Delete(key(rowToken, id)); err != nil {
			return fsm.Result{}, err
		}
	}
	return fsm.Result{}, row.write(tx.W)
}

func applyRevokeToken(w fsm.Writer, d RevokeToken) (fsm.Result, error) {
	if _, ok, err := readToken(w, d.ID); err != nil || !ok {
		return fsm.Refuse(chat.NotFound, "no such join token: run `chatnode join-token list` to see the token IDs"), err
	}
	return fsm.Result{}, w.Delete(key(rowToken, d.ID))
}

// applyJoin adds a node that presents the shared token or a single-use token, and marks a single-use token as used. The node
// that used a token may retry its join. [addNode] rejects any other data directory that tries to join with the same node ID.
func applyJoin(tx *fsm.Tx, d JoinNode, c cluster) (fsm.Result, bool, error) {
	if d.Token.equal(c.token) {
		return addNode(tx.W, tx.Level, d.Node)
	}
	t, ok, err := readToken(tx.W, d.Token.ID())
	switch {
	case err != nil || !ok || !d.Token.equal(t.hash):
		return fsm.Refuse(chat.BadToken, UnknownToken), false, err
	case t.UsedBy != "" && t.UsedBy != d.Node.ID:
		return fsm.Refuse(chat.Forbidden,
			fmt.Sprintf("the join token was used by node %s and cannot be reused: create a new one with `chatnode join-token create`", t.UsedBy)), false, nil
	case t.ExpiresMS <= tx.TimeMS, tx.Future(t.ExpiresMS - TokenLifeMaxMS):
		return fsm.Refuse(chat.Forbidden, "the join token has expired: create a new one with `chatnode join-token create`"), false, nil
	case t.For != "" && t.For != d.Node.ID:
		return fsm.Refuse(chat.Forbidden, fmt.Sprintf("the join token is valid only for node %s: use that --node-id, or create a new token", t.For)), false, nil
	}
	res, changed, err := addNode(tx.W, tx.Level, d.Node)
	if err != nil || res.Refused() {
		return res, false, err
	}
	t.UsedBy = d.Node.ID
	return res, changed, t.write(tx.W)
}

// UnknownToken is the error message for a join token that the cluster does not know.
const UnknownToken = "the join token is not valid for this cluster"
