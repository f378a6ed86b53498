package client

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/chatnode/chatnode/internal/fs/atomicfile"
	"github.com/chatnode/chatnode/internal/fs/disk"
)

// KeyStore persists a device's state for private (end-to-end encrypted) conversations: its private keys, and the
// latest state that it has seen of each key log (a signed record of device, member and key changes). Anyone who can
// read the store can decrypt the user's conversations.
//
// A store belongs to one user on one cluster, and can be shared by several clients. Names consist of lowercase
// letters, digits, "-" and ".". [KeyDir] and [KeysInMemory] provide implementations.
type KeyStore interface {
	Names() ([]string, error)            // lists the names of all stored values
	Get(name string) ([]byte, error)     // returns fs.ErrNotExist if name is not stored
	Put(name string, value []byte) error // must be atomic, and durable when it returns
	Delete(name string) error            // returns nil if name is not stored
}

// KeyDir returns a [KeyStore] that keeps its data in files under path. It creates the directory if necessary,
// accessible only to the current user. Several processes can share the directory.
func KeyDir(path string) KeyStore { return keyDir(path) }

type keyDir string

func (d keyDir) Names() (names []string, err error) {
	files, err := os.ReadDir(string(d))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, f := range files {
		if !strings.HasPrefix(f.Name(), ".") {
			names = append(names, f.Name())
		}
	}
	return names, err
}

func (d keyDir) Get(name string) ([]byte, error) { return os.ReadFile(filepath.Join(string(d), name)) }

func (d keyDir) Put(name string, value []byte) error {
	if entries, _ := os.ReadDir(string(d)); len(entries) == 0 { // MkdirAll reports any error
		if err := os.MkdirAll(string(d), 0o700); err != nil {
			return err
		}
		if err := disk.SyncParents(disk.Personal, string(d)); err != nil {
			return err
		}
	}
	return atomicfile.WriteFile(disk.Personal, filepath.Join(string(d), name), value, 0o600)
}

func (d keyDir) Delete(name string) error {
	if err := os.Remove(filepath.Join(string(d), name)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// KeysInMemory returns a [KeyStore] that loses its keys when the process exits. If the user has no other device
// or recovery code, the user then loses access to their private conversations.
func KeysInMemory() KeyStore { return &keyMap{values: make(map[string][]byte)} }

type keyMap struct {
	mu     sync.Mutex
	values map[string][]byte
}

func (m *keyMap) Names() ([]string, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Sorted(maps.Keys(m.values)), nil
}

func (m *keyMap) Get(name string) ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if value, ok := m.values[name]; ok {
		return slices.Clone(value), nil
	}
	return nil, fs.ErrNotExist
}

func (m *keyMap) Put(name string, value []byte) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.values[name] = slices.Clone(value)
	return nil
}

func (m *keyMap) Delete(name string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.values, name)
	return nil
}
