package shard

import (
	"fmt"
	"math"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
)

// TLSMode is the stage that a cluster has reached in enabling mutual TLS between its nodes. The cluster uses its own
// certificate authority (CA) for this. The mode only increases, one step at a time. Processes whose modes differ by one
// step can communicate.
type TLSMode uint8

// The TLS modes, in the order in which a cluster goes through them.
const (
	TLSOff       TLSMode = 0 // the cluster has no CA
	TLSOffered   TLSMode = 1 // processes obtain certificates and accept TLS, but dial without it
	TLSPreferred TLSMode = 2 // processes dial with TLS, and still accept plaintext connections
	TLSRequired  TLSMode = 3 // processes reject connections without TLS
)

// Limits of a [Trust].
const (
	AuthoritiesMax    = 2
	AuthorityBytesMax = 2 << 10
)

// Trust lists the certificate authorities (CAs) whose certificates the peer ports accept. It contains no private keys.
type Trust struct {
	Version     uint64 // increases with every change
	Mode        TLSMode
	Authorities [][]byte // CA certificates in DER form, oldest first; there are two during a rotation
	Signer      int      // index in Authorities of the CA that signs new certificates
	Exposed     bool     // the signing CA's key was replicated without TLS, so the CA must be rotated
}

// Steady reports whether no change of the TLS mode or of the CA is in progress.
func (t *Trust) Steady() bool {
	return t.Mode == TLSOff || t.Mode == TLSRequired && len(t.Authorities) == 1 && !t.Exposed
}

// SigningAuthority returns the certificate of the CA that signs new certificates, or nil if there is none.
func (t *Trust) SigningAuthority() []byte {
	if t.Signer >= len(t.Authorities) {
		return nil
	}
	return t.Authorities[t.Signer]
}

func (t *Trust) check() error {
	if t.Mode > TLSRequired || len(t.Authorities) > AuthoritiesMax || (t.Mode == TLSOff) != (t.SigningAuthority() == nil) {
		return fmt.Errorf("%w: invalid TLS settings", errMap)
	}
	return nil
}

func (t *Trust) append(dst []byte) []byte {
	dst = appendUint(dst, 1, t.Version)
	dst = appendUint(dst, 2, uint64(t.Mode))
	for _, der := range t.Authorities {
		dst = appendString(dst, 3, string(der))
	}
	dst = appendUint(dst, 4, uint64(t.Signer))
	if t.Exposed {
		dst = appendUint(dst, 5, 1)
	}
	return dst
}

func decodeTrust(b []byte) (t Trust, err error) {
	err = EachField(b, func(num protowire.Number, v uint64, data []byte) error {
		switch num {
		case 1:
			t.Version = v
		case 2:
			t.Mode = TLSMode(min(v, math.MaxUint8))
		case 3:
			if len(t.Authorities) == AuthoritiesMax || len(data) == 0 || len(data) > AuthorityBytesMax {
				return fmt.Errorf("%w: the list of trusted certificate authorities is invalid", errMap)
			}
			t.Authorities = append(t.Authorities, slices.Clone(data))
		case 4:
			t.Signer = int(min(v, AuthoritiesMax))
		case 5:
			t.Exposed = v != 0
		}
		return nil
	})
	return t, err
}
