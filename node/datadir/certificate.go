package datadir

import (
	"errors"
	"io/fs"
	"path/filepath"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/shard/store"
)

// CertificateFile is the file that stores this node's cluster-issued certificate, the CA certificates and the node's
// private key.
const CertificateFile = "peer.pem"

// ReadCertificate returns the content of [CertificateFile], or nil if the file does not exist.
func ReadCertificate(fsys disk.FS, dir string) ([]byte, error) {
	b, err := disk.ReadFile(fsys, filepath.Join(dir, CertificateFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return b, err
}

// WriteCertificate atomically replaces [CertificateFile].
func WriteCertificate(fsys disk.FS, dir string, content []byte) error {
	return store.ReplaceFile(fsys, dir, CertificateFile, content)
}
