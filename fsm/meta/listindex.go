package meta

import "github.com/chatnode/chatnode/fsm"

// UseListIndex turns the list index on or off. Each time that it is turned on, it is built again; see [shard.Map.ListIndex].
type UseListIndex struct{ On bool }

// Tag implements [fsm.Command].
func (UseListIndex) Tag() fsm.Tag { return fsm.TagUseListIndex }

// AppendBody implements [fsm.Command].
func (c UseListIndex) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *UseListIndex) Walk(f *fsm.Codec) { fsm.Bool(f, 1, &c.On) }

// useListIndex reports whether the command changes the cluster's row.
func (c *cluster) useListIndex(d UseListIndex) bool {
	if d.On == (c.listIndex != 0) {
		return false
	}
	c.listIndex = 0
	if d.On {
		c.listIndex = c.epoch + 1
	}
	return true
}
