package check

// reactions checks that each user removes only reactions that they have, and adds none twice. Clients would otherwise show wrong counts.
func (c *conv) reactions() {
	type reaction struct {
		message    uint64
		user, text string
	}
	held := map[reaction]bool{}
	for i := range c.log {
		e := &c.log[i]
		removed, added := reaction{e.Reacts, e.Sender, e.Removes}, reaction{e.Reacts, e.Sender, e.Adds}
		if e.Removes != "" && !held[removed] || e.Adds != e.Removes && held[added] {
			c.bad(Doubled, "seq %d repeats a change of the reactions of %s to seq %d", e.Seq, e.Sender, e.Reacts)
		}
		delete(held, removed)
		if e.Adds != "" {
			held[added] = true
		}
	}
}
