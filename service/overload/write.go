package overload

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// write is a command with which an ordinary user appends an entry.
type write struct {
	conv  chat.ConvID
	user  chat.UserID
	joins bool
	cost  int
}

// parse reports whether a command is a [write]. Malformed commands are left to the state machine.
func parse(cmd []byte) (w write, ok bool) {
	switch tag, body, _ := fsm.Split(cmd); tag.Base() {
	case fsm.TagAttempt:
		if c, err := fsm.Read[fsm.Attempt](body); err == nil {
			return parse(c.Command)
		}
	case fsm.TagWithRights:
		if c, err := fsm.Read[conv.WithRights](body); err == nil && !c.Rights.App {
			return parse(c.Command)
		}
	case fsm.TagCapitals:
		return parse(fsm.Inner(cmd))
	case fsm.TagAppend, fsm.TagAct, fsm.TagReact, fsm.TagRevise, fsm.TagEditLevel4, fsm.TagChangeMembers, fsm.TagJoin, fsm.TagAccept:
		w = write{joins: tag == fsm.TagJoin || tag == fsm.TagAccept, cost: 1 + len(body)/writeBytes}
		f := fsm.ReadFields(body) // all of these begin with the conversation and the user
		if f.Next() {
			w.conv = chat.ConvID(f.Bytes())
		}
		if f.Next() {
			w.user = chat.UserID(f.Bytes())
		}
		return w, true
	}
	return w, false
}
