package shard

import (
	"fmt"
	"math"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
)

// TLSMode says how far a cluster uses its own certificates between nodes. It only rises, one
// step at a time, and processes that are one step apart can talk to each other.
type TLSMode uint8

// The modes.
const (
	TLSOff       TLSMode = 0 // the cluster has no authority
	TLSOffered   TLSMode = 1 // processes get certificates and accept TLS; they dial without
	TLSPreferred TLSMode = 2 // they dial with TLS, and accept both
	TLSRequired  TLSMode = 3 // they refuse connections without
)

// Limits of a [Trust].
const (
	AuthoritiesMax    = 2
	AuthorityBytesMax = 2 << 10
)

// Trust says whose certificates open the peer ports. It has no secret.
type Trust struct {
	Version     uint64 // grows with every change
	Mode        TLSMode
	Authorities [][]byte // certificates as DER, the older one first; two while it is replaced
	Signer      int      // index of the one that signs
	Exposed     bool     // the signer's key went to the replicas without TLS, so it has to be replaced
}

// Steady reports whether no change is under way.
func (t *Trust) Steady() bool {
	return t.Mode == TLSOff || t.Mode == TLSRequired && len(t.Authorities) == 1 && !t.Exposed
}

// SigningAuthority is the certificate of the authority that signs, nil when there is none.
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
				return fmt.Errorf("%w: invalid certificate authorities", errMap)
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
