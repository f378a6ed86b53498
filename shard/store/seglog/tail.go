package seglog

// tail is the end of the log as it was read: the blocks that no later one calls durable.
//
// That they can be read does not mean that the disk has them, nor that a sync brings them
// there: when one fails, Linux keeps the pages as they were written and takes them for
// clean. So they are written again, the same bytes at the same places. A power cut in the
// middle of that leaves what one before it could have left.
//
// The bytes are kept from when they were verified. What is read a second time may be what
// the disk has.
type tail struct {
	blocks  []part
	numbers []uint64 // of the blocks
	free    []byte   // memory of a block that has turned out to be durable
}

// buffer gives memory for the next block to be read, nil when there is none to use again.
func (t *tail) buffer() []byte { return t.free }

// add keeps a block, whose data may lie in what buffer gave, and lets go of those that its
// header calls durable.
func (t *tail) add(h blockHeader, p part) {
	t.free = nil
	n := 0
	for n < len(t.numbers) && t.numbers[n] <= h.durable {
		if b := t.blocks[n].data; cap(b) > cap(t.free) {
			t.free = b
		}
		n++
	}
	t.blocks = append(t.blocks[:0], t.blocks[n:]...)
	t.numbers = append(t.numbers[:0], t.numbers[n:]...)
	t.blocks = append(t.blocks, p)
	t.numbers = append(t.numbers, h.number)
}
