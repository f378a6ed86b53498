package admin

import (
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// JoinTokenRequest replaces the shared join token. The client generates the token and sends only its hash.
type JoinTokenRequest struct {
	Hash string `json:"hash"` // hex-encoded result of [meta.HashToken]
}

// CreateTokenRequest creates a single-use join token.
type CreateTokenRequest struct {
	Hash       string       `json:"hash"` // as in [JoinTokenRequest]
	TTLSeconds int32        `json:"ttl_seconds"`
	Node       shard.NodeID `json:"node,omitempty"` // the node that may use the token; "" for any node
}

// RevokeTokenRequest revokes a single-use join token.
type RevokeTokenRequest struct {
	ID string `json:"id"`
}

// JoinTokens lists the single-use join tokens of a cluster.
type JoinTokens struct {
	Tokens []meta.Token `json:"tokens"`
}

func tokenHash(text string) (h meta.TokenHash, err error) {
	b, err := hex.DecodeString(text)
	if err != nil || len(b) != len(h) {
		return h, errors.Join(err, hex.ErrLength)
	}
	return meta.TokenHash(b), nil
}

// joinToken replaces the shared join token. Nodes that have already joined are not affected.
func (a *admin) joinToken(r *http.Request) (any, error) {
	var req JoinTokenRequest
	const example = `{"hash": "64 HEXADECIMAL DIGITS"}`
	if err := a.decode(r, &req, bodyShape{example: example}); err != nil {
		return nil, err
	}
	hash, err := tokenHash(req.Hash)
	if err != nil {
		return nil, chat.E("join-token", chat.Invalid, "the body must be "+example, err)
	}
	if err := a.propose(r.Context(), about(r, hash), meta.SetToken{Token: hash}); err != nil {
		return nil, err
	}
	a.by(r).Info("rotated the join token")
	return req, nil
}

// about returns the request's audit record, with the ID of the join token added. When a node later joins with the
// token, the audit record of that join contains the same ID.
func about(r *http.Request, token meta.TokenHash) meta.Record {
	rec := recordOf(r)
	rec.Target = strings.TrimSpace("id=" + token.ID() + " " + rec.Target)
	return rec
}

func (a *admin) createToken(r *http.Request) (any, error) {
	var req CreateTokenRequest
	const example = `{"hash": "64 HEXADECIMAL DIGITS", "ttl_seconds": NUMBER}`
	if err := a.decode(r, &req, bodyShape{example: example}); err != nil {
		return nil, err
	}
	hash, err := tokenHash(req.Hash)
	if err != nil || req.TTLSeconds <= 0 {
		return nil, chat.E("join-token", chat.Invalid, "the body must be "+example, err)
	}
	once := router.Once(r.Context(), fmt.Sprintf("%s %d %s", req.Hash, req.TTLSeconds, req.Node))
	if err := a.propose(once, about(r, hash), meta.CreateToken{Token: hash, LifeMS: int64(req.TTLSeconds) * 1000, For: req.Node}); err != nil {
		return nil, err
	}
	a.by(r).Info("created a single-use join token", "id", hash.ID(), "for", string(req.Node))
	return req, nil
}

func (a *admin) revokeToken(r *http.Request) (any, error) {
	var req RevokeTokenRequest
	valid := func() bool { return req.ID != "" }
	if err := a.decode(r, &req, bodyShape{example: `{"id": "ID"}`, valid: valid}); err != nil {
		return nil, err
	}
	if len(req.ID) != len(meta.TokenHash{}.ID()) { // this may be the token itself, which must not reach the audit log
		return nil, chat.E("join-token", chat.Invalid, "invalid join token ID: chatnode cluster join-token list shows the IDs", nil)
	}
	if err := a.propose(r.Context(), recordOf(r), meta.RevokeToken{ID: req.ID}); err != nil {
		return nil, err
	}
	a.by(r).Info("revoked a join token", "id", req.ID)
	return req, nil
}

func (a *admin) joinTokens(r *http.Request) (any, error) {
	all, err := askMeta(r.Context(), a, meta.TokensQuery{})
	return JoinTokens{append([]meta.Token{}, all...)}, err
}
