package datadir

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/chatnode/chatnode/shard/store"
)

// CertificateFile has the certificate that the cluster gave this node, its authorities, and its key.
const CertificateFile = "peer.pem"

// ReadCertificate gives the content of [CertificateFile], nil when there is none.
func ReadCertificate(dir string) ([]byte, error) {
	b, err := os.ReadFile(filepath.Join(dir, CertificateFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return b, err
}

// WriteCertificate replaces it.
func WriteCertificate(dir string, content []byte) error {
	return store.ReplaceFile(dir, CertificateFile, content)
}
