package fsmtest

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
)

// badCall reports whether a message uses thread-only, @all or @here in a way that is never valid.
func badCall(c conv.Append) bool {
	return c.ThreadOnly && (c.Target == 0 || c.Everyone != "") || c.Everyone != "" && c.Conv[:2] == "d~"
}

// mayCall reports whether a member with the given role may use @all and @here.
func (c *Conversation) mayCall(role chat.Role) bool {
	members := 0
	for _, s := range c.Standings() {
		members, _ = count(members, 0, s.Role)
	}
	if allowed := c.Permissions().Everyone; allowed != "" {
		return role >= chat.Admin || allowed == "members"
	}
	return role >= chat.Admin || c.Entries[0].Body.Kind == chat.Group && members <= 50
}

// join makes the given members follow a thread unless they already follow it. Their read position in the thread starts at the
// sequence number `read`.
func (c *Conversation) join(thread, read chat.Seq, users ...chat.UserID) {
	all := c.Standings()
	if c.followers == nil {
		c.followers = map[chat.Seq]map[chat.UserID]chat.Seq{}
	}
	if c.followers[thread] == nil {
		c.followers[thread] = map[chat.UserID]chat.Seq{}
		root := c.Entries[thread-1]
		users = append(append(users, root.Sender), root.Structure().Mentions...)
		if c.Entries[0].Body.Kind == chat.Direct {
			users = append(users, chat.DirectPeer(root.Conv, root.Sender))
		}
	}
	for _, u := range users {
		if _, follows := c.followers[thread][u]; !follows && all[u].member() {
			c.followers[thread][u] = read
		}
	}
}

// posted updates the model for the latest entry, which is a message.
func (c *Conversation) posted(level fsm.Level) {
	e := c.Entries[len(c.Entries)-1]
	if e.Structure().Everyone == chat.EveryoneHere {
		c.here = e.Seq
	}
	if level < fsm.Level3 || e.Target == 0 {
		return
	}
	thread := c.Thread(e.Seq)
	c.join(thread, e.Seq-1, e.Structure().Mentions...)
	if c.Standings()[e.Sender].member() {
		c.followers[thread][e.Sender] = e.Seq
	}
}

// readThreads advances a user's read position in the thread that the parameter `only` specifies, or in all threads if `only` is
// 0.
func (c *Conversation) readThreads(u chat.UserID, only, read chat.Seq) {
	for thread, followers := range c.followers {
		if was, follows := followers[u]; follows && (only == 0 || only == thread) {
			followers[u] = max(was, read)
		}
	}
}

// UnreadAnswers returns a user's unread replies in the threads that they follow, in ascending order.
func (c *Conversation) UnreadAnswers(u chat.UserID) (list []chat.Entry) {
	for _, e := range c.Entries {
		if e.Type != chat.Message || e.Target == 0 || e.Erased() || e.Device == chat.ImportDevice {
			continue
		}
		read, follows := c.followers[c.Thread(e.Seq)][u]
		if !follows || e.Seq <= read {
			continue
		}
		if e.ThreadOnly || c.Marks[u].unseen(e.Seq) {
			list = append(list, e)
		}
	}
	return list
}

// changeThread applies a [conv.Follow], a [conv.MarkThread] or a [conv.MarkReactions].
func (m *Model) changeThread(cmd fsm.Command) fsm.Result {
	follow, follows := cmd.(conv.Follow)
	c, _ := cmd.(conv.MarkThread)
	if follows {
		c = conv.MarkThread{Conv: follow.Conv, User: follow.User, Target: follow.Target}
	}
	reactions, marksReactions := cmd.(conv.MarkReactions)
	if marksReactions {
		c = conv.MarkThread(reactions)
	}
	in := m.Convs[c.Conv]
	switch {
	case in == nil:
		return refuse(chat.NotFound)
	case !in.Standings()[c.User].member():
		return refuse(in.membersOnly())
	case marksReactions:
		in.Marks[c.User].markReactions(reactions)
		return fsm.Result{}
	case (follows || c.Target != 0) && in.message(c.User, c.Target) == nil:
		return refuse(chat.Invalid)
	}
	thread, head := chat.Seq(0), chat.Seq(len(in.Entries))
	if c.Target != 0 {
		thread = in.Thread(c.Target)
	}
	if follows {
		in.join(thread, head, c.User)
		if follow.Stop {
			delete(in.followers[thread], c.User)
		}
		return fsm.Result{}
	}
	for _, e := range in.UnreadAnswers(c.User) {
		if e.ThreadOnly && (thread == 0 || thread == in.Thread(e.Seq)) {
			in.Marks[c.User].LiftedMS = max(in.Marks[c.User].LiftedMS, e.TimeMS)
		}
	}
	in.readThreads(c.User, thread, min(c.Read, head))
	return fsm.Result{}
}

// attend adds a member's unread thread replies and unread @all and @here messages to their conversation list row.
func (c *Conversation) attend(row *reads.FeedRow, u chat.UserID) {
	row.TimeMS = max(row.TimeMS, c.Marks[u].LiftedMS)
	threads := map[chat.Seq]bool{}
	for _, e := range c.UnreadAnswers(u) {
		row.Answer = e.Seq
		if e.ThreadOnly {
			threads[c.Thread(e.Seq)], row.TimeMS = true, max(row.TimeMS, e.TimeMS)
		}
	}
	row.Threads = len(threads)
	for _, e := range c.Entries[row.Read:] {
		if e.Structure().Everyone == chat.EveryoneAll && c.Marks[u].unseen(e.Seq) {
			row.Mentions++
		}
	}
	if c.here > row.Read && !c.Entries[c.here-1].Erased() {
		row.Here = c.here
	}
}

// varyThreads sometimes makes a reply thread-only, adds @all or @here to a message, or replaces the command with a
// random one about threads or notifications.
func (g *Generator) varyThreads(m *Model, cmd fsm.Command) fsm.Command {
	switch c := cmd.(type) {
	case conv.Append:
		if len(c.Attachments) > 0 {
			return c
		}
		c.ThreadOnly = g.r.IntN(100) < 2 || c.Target != 0 && g.r.IntN(3) > 0
		if g.r.IntN(12) == 0 {
			c.Everyone = oneOf(g, chat.EveryoneAll, chat.EveryoneHere)
		}
		in := m.Convs[c.Conv]
		if in == nil || c.Target != 0 || g.r.IntN(3) > 0 {
			return c
		}
		e := oneOf(g, in.Entries[max(len(in.Entries)-8, 0):]...)
		if m.level >= fsm.Level9 && e.Type == chat.React {
			return conv.MarkReactions{Conv: c.Conv, User: in.Entries[e.Target-1].Sender, Target: oneOf(g, e.Target, 0), Read: e.Seq}
		}
		if m.level >= fsm.Level9 && g.r.IntN(4) == 0 {
			return conv.MarkSeen{Conv: c.Conv, User: c.Sender, Target: e.Seq}
		}
		c.Target, c.ThreadOnly = e.Seq, g.r.IntN(4) > 0
		return oneOf[fsm.Command](g, c, c, c,
			conv.Follow{Conv: c.Conv, User: c.Sender, Target: e.Seq, Stop: g.r.IntN(2) == 0},
			conv.MarkThread{Conv: c.Conv, User: c.Sender, Target: oneOf(g, e.Seq, e.Seq, 0), Read: e.Seq + chat.Seq(g.r.IntN(8))})
	case conv.SetMark:
		return oneOf[fsm.Command](g, c, conv.SetNotify{SetMark: c, Notify: chat.Notify(g.r.IntN(4))})
	}
	return cmd
}
