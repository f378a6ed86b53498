package certs

import (
	"crypto/ecdsa"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/internal/fs/textfile"
	"github.com/chatnode/chatnode/shard"
)

// Encode returns the certificate, the CA certificates and the private key as one PEM file, so that all of them can be
// replaced atomically. It returns nil if there is no certificate yet.
func (k *Keyring) Encode() ([]byte, error) {
	r := k.ring()
	if r.own == nil {
		return nil, nil
	}
	var out []byte
	for _, c := range append([]*x509.Certificate{r.own.Leaf}, r.authorities...) {
		out = append(out, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw})...)
	}
	key, err := x509.MarshalPKCS8PrivateKey(r.own.PrivateKey)
	return append(out, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})...), err
}

// Load reads a file written by [Keyring.Encode], and fails if the file is incomplete or belongs to another node. Call
// Load before the first call to [Keyring.Follow]. A node that has a certificate keeps requiring TLS even if its
// placement map is lost.
func (k *Keyring) Load(file []byte, cluster string, node shard.NodeID) error {
	var blocks [][]byte
	for block, rest := pem.Decode(textfile.Decode(file)); block != nil; block, rest = pem.Decode(rest) {
		blocks = append(blocks, block.Bytes)
	}
	if len(blocks) < 3 {
		return errors.New("the file must contain a certificate, its CA certificate and its private key")
	}
	last := len(blocks) - 1
	parsed, err := x509.ParsePKCS8PrivateKey(blocks[last])
	key, ok := parsed.(*ecdsa.PrivateKey)
	if err != nil || !ok {
		return ErrKey
	}
	return k.change(func(r *ring) (err error) {
		if r.authorities, err = x509.ParseCertificates(slices.Concat(blocks[1:last]...)); err != nil {
			return err
		}
		if err := r.use(Credentials{blocks[0], key}); err != nil {
			return err
		}
		if name, _ := NameOf(r.own.Leaf); name.Cluster != cluster || name.ID != node {
			return fmt.Errorf("the certificate was issued to %s in cluster %s, not to this node", name.ID, name.Cluster)
		}
		r.strict = true
		return nil
	})
}
