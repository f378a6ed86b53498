package workload

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/check"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// writtenKept is the number of recent messages per conversation that clients reply to and modify.
const writtenKept = 24

// written is a message in the log.
type written struct {
	seq     uint64
	user    string
	marks   []string // of the texts that it has had
	touched bool     // its user may have edited or erased it
	erased  bool     // he may have erased it
	gone    bool     // he has
}

// markPrefix starts the unique marker word at the beginning of every message body.
const (
	markPrefix = "text-"
	markDigits = 16
)

// markOf returns the unique prefix of a message body, which is used to search for the body in files.
func markOf(text string) string {
	mark, _, _ := strings.Cut(text, " ")
	return mark
}

func (l *Workload) wrote(conv string, m *written) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if m.seq >= 2<<len(l.samples[conv]) {
		l.samples[conv] = append(l.samples[conv], m)
	}
	all := append(l.written[conv], m)
	l.written[conv] = all[max(0, len(all)-writtenKept):]
}

// message picks a recent message of a conversation that is not being deleted. If a name is given, it picks one of that user's
// messages. It returns nil if there is none.
func (l *Workload) message(conv, user string, pick uint64, erase bool) *written {
	l.mu.Lock()
	defer l.mu.Unlock()
	var fit []*written
	for _, m := range l.written[conv] {
		if (user == "" || m.user == user) && !m.erased {
			fit = append(fit, m)
		}
	}
	if len(fit) == 0 {
		return nil
	}
	m := fit[pick%uint64(len(fit))]
	m.touched, m.erased = m.touched || user != "", erase
	return m
}

// amend modifies an existing message. Users edit or delete their own messages and react to other users' messages, and the owner
// pins messages.
func (w *worker) amend(ctx context.Context, conv string, pick uint64) {
	user, own, kind := w.user, "", pick>>4%4
	if pick%2 == 0 {
		own = w.user
	}
	m := w.l.message(conv, own, pick>>8, own != "" && kind == 0)
	if m == nil {
		return
	}
	op := &check.Op{Kind: check.Amend, Conv: conv, User: w.user, MsgID: client.NewID().String()}
	typ, about, body := chat.React, m.seq, fmt.Sprintf("+%d", pick>>40) // no reaction is given twice
	method, path := http.MethodPut, "/reaction"
	switch {
	case own != "" && kind == 0:
		typ, body, method, path = chat.Redact, "", http.MethodDelete, ""
	case own != "" && !w.l.cfg.OldNodes:
		typ, body, method, path = chat.Edit, text(w.rnd, w.l.cfg.TextBytesMax), http.MethodPatch, ""
	case kind == 0: // pins are edits of the first entry
		user, typ, about, body, path = owner, chat.Edit, 1, fmt.Sprintf(`{"pin":%d}`, m.seq), "/pin"
		if pick>>6%2 == 0 {
			method, body = http.MethodDelete, fmt.Sprintf(`{"unpin":%d}`, m.seq)
		}
	}
	op.User, op.Sum = user, amendSum(typ, user, op.MsgID, about, body)
	in := map[string]string{}
	if typ == chat.React || typ == chat.Edit && about != 1 {
		in["text"] = body
	}
	if typ == chat.React && m.seq%2 == 0 { // these messages get no replacements, so a removal always appends an entry
		in["action"] = "add"
	}
	w.begin()
	go func() {
		defer w.end()
		path := fmt.Sprintf("/v1/conversations/%s/messages/%d%s", conv, m.seq, path)
		w.l.insist(ctx, op, int(pick>>20%1024), method, path, launch.Token(w.l.c.Secret, user, ""), in)
		if op.Outcome == check.OK {
			w.l.amended(m, typ, about, body)
		}
		if op.Outcome == check.OK && in["action"] != "" && kind == 1 {
			undo := &check.Op{Kind: check.Amend, Conv: conv, User: user, MsgID: client.NewID().String()}
			undo.Sum, in["action"] = amendSum(typ, user, undo.MsgID, about, ""), "remove"
			w.l.insist(ctx, undo, int(pick>>30%1024), method, path, launch.Token(w.l.c.Secret, user, ""), in)
		}
	}()
}

// amended records every body that a message has had, and which of them must be purged.
func (l *Workload) amended(m *written, typ chat.EntryType, about uint64, text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case typ == chat.Redact:
		m.gone = true
	case typ == chat.Edit && about == m.seq:
		m.marks = append(m.marks, markOf(text))
	}
	if m.gone { // an edit before may be heard of later
		for _, mark := range m.marks {
			l.gone[mark] = true
		}
	}
}

func amendSum(typ chat.EntryType, user, id string, about uint64, text string) check.Sum {
	return check.SumOf("amend", fmt.Sprint(typ), user, id, fmt.Sprint(about), text)
}
