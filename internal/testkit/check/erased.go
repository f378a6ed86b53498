package check

// editsKept is the number of a message's most recent edits whose text the server keeps.
const editsKept = 256

// erasures checks rule K14: deleted messages lose their text, and other entries keep theirs.
func (c *conv) erasures() {
	erased := map[uint64]uint64{} // message → the entry that erased it
	for i := range c.log {
		if e := &c.log[i]; e.Erases > 0 && erased[e.Erases] == 0 {
			erased[e.Erases] = e.Seq
		}
	}
	edits := map[uint64]int{} // for each message, the number of its edits that the scan has not reached yet
	for i := range c.log {
		edits[c.log[i].Edits]++
	}
	by := func(e *Entry) uint64 { return max(erased[e.Seq], erased[e.Edits]) }
	for i := range c.log {
		e := &c.log[i]
		edits[e.Edits]--
		dropped := e.Edits > 0 && edits[e.Edits] >= editsKept
		switch at := by(e); {
		case at > 0 && !e.Erased:
			c.bad(KeptText, "seq %d still has its text, although seq %d deleted it", e.Seq, at)
		case at == 0 && e.Erased && !dropped:
			c.bad(KeptText, "seq %d has lost its text, although no entry deleted it", e.Seq)
		}
		if e.Erased {
			c.rep.Erased++
		}
	}
	for _, op := range c.ops {
		for _, e := range op.Entries {
			if e.Erased || e.Seq == 0 || e.Seq > c.head() {
				continue
			}
			if at := by(&c.log[e.Seq-1]); at > 0 && at <= op.Head {
				c.bad(KeptText, "read %d with head %d showed the text of seq %d, although seq %d had deleted it", op.ID, op.Head, e.Seq, at)
			}
		}
	}
}
