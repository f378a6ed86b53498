package meta

import (
	"bytes"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// Authority is a certificate authority (CA) that signs the certificates of the cluster's processes. The state machine
// treats it as opaque bytes.
type Authority struct {
	Certificate []byte // DER
	Key         []byte // PKCS #8
}

// AddAuthority adds the cluster's first CA, or starts the rotation of its current one. The command is idempotent.
type AddAuthority struct {
	From      uint64 // the version of the [shard.Trust] that the proposer saw
	Authority Authority
	Founding  bool // the proposer is the only node and has no peers, so require TLS immediately
}

// AdvanceTrust takes the next step of enabling TLS or rotating the CA. The command is proposed once every process has adopted
// the version of the [shard.Trust] that the field From specifies.
type AdvanceTrust struct {
	From uint64
}

// Tag implements [fsm.Command].
func (AddAuthority) Tag() fsm.Tag { return fsm.TagAddAuthority }

// Tag implements [fsm.Command].
func (AdvanceTrust) Tag() fsm.Tag { return fsm.TagAdvanceTrust }

// AppendBody implements [fsm.Command].
func (c AddAuthority) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c AdvanceTrust) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (a *Authority) Walk(f *fsm.Codec) {
	fsm.Bytes(f, 1, &a.Certificate)
	fsm.Bytes(f, 2, &a.Key)
}

// Walk implements [fsm.Walker].
func (c *AddAuthority) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &c.From, math.MaxUint64)
	fsm.One(f, 2, &c.Authority)
	fsm.Bool(f, 3, &c.Founding)
}

// Walk implements [fsm.Walker].
func (c *AdvanceTrust) Walk(f *fsm.Codec) { fsm.Uint(f, 1, &c.From, math.MaxUint64) }

// trust is the stored form of a [shard.Trust], including the private keys.
type trust struct {
	version     uint64
	mode        shard.TLSMode
	authorities []Authority
	signer      int
	exposed     bool
}

// Walk implements [fsm.Walker].
func (t *trust) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &t.version, math.MaxUint64)
	fsm.Uint(f, 2, &t.mode, uint64(shard.TLSRequired))
	fsm.List(f, 3, &t.authorities, shard.AuthoritiesMax, (*Authority).Walk)
	fsm.Uint(f, 4, &t.signer, shard.AuthoritiesMax-1)
	fsm.Bool(f, 5, &t.exposed)
}

func readTrust(r fsm.Reader) (trust, error) {
	t, _, err := readRow(r, key(rowTrust, ""), fsm.Read[trust])
	return t, err
}

func (t *trust) public() shard.Trust {
	out := shard.Trust{Version: t.version, Mode: t.mode, Signer: t.signer, Exposed: t.exposed}
	for _, a := range t.authorities {
		out.Authorities = append(out.Authorities, a.Certificate)
	}
	return out
}

func (t *trust) find(certificate []byte) int {
	return slices.IndexFunc(t.authorities, func(a Authority) bool { return bytes.Equal(a.Certificate, certificate) })
}

func (t *trust) write(w fsm.Writer) (fsm.Result, bool, error) {
	t.version++
	return fsm.Result{}, true, set(w, key(rowTrust, ""), fsm.Write(nil, *t))
}

// ReadAuthority returns the CA with the given certificate, including its private key. The function is for use on the local node
// only, and no remote read exposes the key.
func ReadAuthority(r fsm.Reader, certificate []byte) (a Authority, ok bool, err error) {
	t, err := readTrust(r)
	if i := t.find(certificate); err == nil && i >= 0 {
		return t.authorities[i], true, nil
	}
	return a, false, err
}

func applyAuthority(w fsm.Writer, d AddAuthority) (fsm.Result, bool, error) {
	t, err := readTrust(w)
	sizes := []int{len(d.Authority.Certificate), len(d.Authority.Key)}
	switch {
	case err != nil || t.find(d.Authority.Certificate) >= 0:
		return fsm.Result{}, false, err
	case slices.Min(sizes) == 0 || slices.Max(sizes) > shard.AuthorityBytesMax:
		return fsm.Refuse(chat.Invalid, "the certificate authority's certificate or key is empty or too large"), false, nil
	case t.version != d.From || t.mode != shard.TLSOff && (t.mode != shard.TLSRequired || len(t.authorities) > 1):
		return fsm.Refuse(chat.Conflict, "a certificate change is already in progress: run `chatnode certs` to see its status"), false, nil
	case t.mode == shard.TLSRequired:
		t.exposed = false
	case d.Founding:
		t.mode = shard.TLSRequired
	default:
		t.mode, t.exposed = shard.TLSOffered, true
	}
	t.authorities = append(t.authorities, d.Authority)
	return t.write(w)
}

func applyAdvance(w fsm.Writer, d AdvanceTrust) (fsm.Result, bool, error) {
	t, err := readTrust(w)
	switch {
	case err != nil || t.version != d.From || t.mode == shard.TLSOff: // on a retry, the step has already been taken
		return fsm.Result{}, false, err
	case t.mode < shard.TLSRequired:
		t.mode++
	case len(t.authorities) == 1:
		return fsm.Result{}, false, nil
	case t.signer == 0:
		t.signer = 1
	default:
		t.authorities, t.signer = t.authorities[1:], 0
	}
	return t.write(w)
}
