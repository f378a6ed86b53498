package fsmtest

import (
	"bytes"
	"maps"
)

// Canary is a store for testing that deleted data is purged. It tracks which rows contain a marker word. It simulates files
// that keep a row's old values until [fsm.Tx.Erase] covers the row.
type Canary struct {
	*Store
	Word   string
	Rows   map[string]bool // the keys whose current or old values in the simulated files contain the word
	Erased int             // number of calls of Erase
}

// NewCanary replaces the store of l with a Canary and returns it.
func NewCanary(l *Log) *Canary {
	c := &Canary{Store: l.Store.(*Store), Word: "canary", Rows: make(map[string]bool)}
	l.Store = c
	return c
}

// Set implements [fsm.Writer].
func (c *Canary) Set(key, val []byte) error {
	if bytes.Contains(val, []byte(c.Word)) {
		c.Rows[string(key)] = true
	}
	return c.Store.Set(key, val)
}

// Erase implements [fsm.Eraser].
func (c *Canary) Erase(first, last []byte, _ int64) {
	c.Erased++
	maps.DeleteFunc(c.Rows, func(key string, _ bool) bool { return key >= string(first) && key <= string(last) })
}
