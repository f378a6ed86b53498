package check

// erasures checks rule K14: deleted messages and replaced versions lose their text, and other entries keep theirs.
func (c *conv) erasures() {
	ended := c.textEnds()
	for i := range c.log {
		e := &c.log[i]
		switch at := ended[e.Seq]; {
		case at > 0 && !e.Erased:
			c.bad(KeptText, "seq %d still has its text, although seq %d deleted or replaced it", e.Seq, at)
		case at == 0 && e.Erased:
			c.bad(KeptText, "seq %d has lost its text, although no entry deleted or replaced it", e.Seq)
		}
		c.standIn(e.Seen, c.head(), ended)
		if e.Erased {
			c.rep.Erased++
		}
	}
	for _, op := range c.ops {
		for _, e := range op.Entries {
			if e.Seq == 0 || e.Seq > c.head() {
				continue
			}
			if at := ended[e.Seq]; !e.Erased && at > 0 && at <= op.Head {
				c.bad(KeptText, "read %d with head %d showed the text of seq %d, although seq %d had deleted or replaced it", op.ID, op.Head, e.Seq, at)
			}
			c.standIn(e, op.Head, ended)
		}
	}
}

// textEnds returns, for each message or edit whose text has ended, the entry that first deleted or replaced that text.
func (c *conv) textEnds() map[uint64]uint64 {
	ended := map[uint64]uint64{}
	current := map[uint64]uint64{} // message → its latest edit so far
	for i := range c.log {
		e := &c.log[i]
		message := max(e.Erases, e.Edits)
		if message <= 1 { // entry 1 stands for the conversation's settings
			continue
		}
		if version := max(current[message], message); ended[version] == 0 {
			ended[version] = e.Seq
		}
		if e.Edits > 0 {
			current[message] = e.Seq
		}
	}
	return ended
}

// standIn checks that an entry with the text of an edit has that of its own message's latest edit, as of the entry `head`.
func (c *conv) standIn(e Seen, head uint64, ended map[uint64]uint64) {
	if e.Shows == 0 {
		return
	}
	message := e.Seq
	if edited := c.log[e.Seq-1].Edits; edited > 0 {
		message = edited
	}
	switch at := ended[e.Shows]; {
	case e.Shows > c.head() || c.log[e.Shows-1].Edits != message:
		c.bad(Body, "seq %d was shown with the text of seq %d, which is not an edit of its message", e.Seq, e.Shows)
	case at > 0 && at <= head:
		c.bad(KeptText, "seq %d was shown at head %d with the text of seq %d, although seq %d had deleted or replaced it", e.Seq, head, e.Shows, at)
	}
}
