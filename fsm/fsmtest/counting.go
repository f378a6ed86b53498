package fsmtest

import "github.com/chatnode/chatnode/fsm"

// Counting is a reader that counts the rows that are looked up or scanned.
type Counting struct {
	fsm.Reader
	Rows *int
}

// Get implements [fsm.Reader].
func (c Counting) Get(key []byte) ([]byte, bool, error) {
	*c.Rows++
	return c.Reader.Get(key)
}

// Scan implements [fsm.Reader].
func (c Counting) Scan(lower, upper []byte, reverse bool, fn func(k, v []byte) (bool, error)) error {
	return c.Reader.Scan(lower, upper, reverse, func(k, v []byte) (bool, error) {
		*c.Rows++
		return fn(k, v)
	})
}
