package push

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net/url"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/email"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/web/locales"
)

// An email notice quotes this much, and counts the rest.
const (
	quotedConvsMax = 10
	quotesMax      = 3    // per conversation
	answerRunes    = 4000 // of a message to a visitor
)

var errPartialFeed = errors.New("a Raft group did not return its part of the conversation list")

// digest lists the messages of one email notice.
type digest struct {
	convs     []missed             // those with personal messages come first
	scheduled []user.ScheduledItem // due reminders and failed messages
	oldestMS  int64                // the time of the earliest message, or 0 if there are too many to tell
	covered   []user.News          // the pending records that the notice settles
}

// missed holds the messages of one conversation that are to be mailed.
type missed struct {
	row reads.FeedRow
	reads.Missed
}

// includes reports whether the messages of an earlier digest are still to be mailed, as far as d lists them.
func (d *digest) includes(earlier *digest) bool {
	for _, old := range earlier.scheduled {
		if !slices.ContainsFunc(d.scheduled, func(s user.ScheduledItem) bool { return s.ID == old.ID && s.Version == old.Version }) {
			return false
		}
	}
	for _, old := range earlier.convs {
		at := slices.IndexFunc(d.convs, func(m missed) bool { return m.row.Conv == old.row.Conv })
		dropped := func(one reads.MissedMessage) bool {
			return !slices.ContainsFunc(d.convs[at].Messages, func(m reads.MissedMessage) bool { return m.Seq == one.Seq })
		}
		if at < 0 || !d.convs[at].More && slices.ContainsFunc(old.Messages, dropped) {
			return false
		}
	}
	return true
}

// collect finds what is still unread of a user's pending records. After an error, the digest has the conversations that could be read.
func (e emailer) collect(ctx context.Context, u chat.UserID, s *emailState) (d digest, failure error) {
	var all feed // without an address it stays empty, which settles every record
	if s.mailbox.NoticesTo() != "" {
		if all, failure = e.feedOf(ctx, s.summaryOf(u)); failure != nil {
			return d, failure
		}
	}
	d.oldestMS, d.scheduled = math.MaxInt64, s.scheduled
	for i := range d.scheduled {
		d.oldestMS = min(d.oldestMS, d.scheduled[i].NoticeMS)
	}
	var bulk []missed
	for _, item := range s.items {
		m, err := e.missedIn(ctx, u, s, &all, item)
		if err != nil {
			failure = err
			continue
		}
		d.covered = append(d.covered, user.News{User: u, Conv: item.Conv, No: item.No})
		if len(m.Messages) == 0 {
			continue
		}
		d.covered = append(d.covered, user.News{User: u, Conv: item.Conv, No: m.Messages[len(m.Messages)-1].MsgNo}) // the scanner may be behind
		d.oldestMS = min(d.oldestMS, m.Messages[0].TimeMS)
		if m.More {
			d.oldestMS = 0
		}
		if item.Bulk {
			bulk = append(bulk, m)
		} else {
			d.convs = append(d.convs, m)
		}
	}
	d.convs = append(d.convs, bulk...)
	return d, failure
}

// missedIn applies the user's preferences and blocks to the conversation of a pending record.
func (e emailer) missedIn(ctx context.Context, u chat.UserID, s *emailState, all *feed, item user.DueItem) (m missed, err error) {
	at := slices.IndexFunc(all.rows, func(r reads.FeedRow) bool { return r.Conv == item.Conv })
	if at < 0 && all.partial && item.Conv != user.ScheduledNotices {
		return m, errPartialFeed
	}
	if at < 0 || s.rule().wanted(&all.rows[at]) == 0 {
		return m, nil
	}
	m.row = all.rows[at]
	m.Missed, err = router.Ask(ctx, e.deps.Router, reads.MissedQuery{Conv: item.Conv, User: u, After: item.Pushed, SinceMS: s.sinceMS})
	if chat.CodeOf(err) == chat.NotFound {
		return m, nil
	}
	var senders []chat.UserID
	for _, one := range m.Messages {
		senders = append(senders, one.Sender)
	}
	blocked := e.blocksOf(u).Blocked(ctx, senders)
	m.Messages = slices.DeleteFunc(m.Messages, func(one reads.MissedMessage) bool { return blocked[one.Sender] || one.Seq > m.row.Head })
	return m, err
}

// quoted returns the latest messages, preferring personal ones to those with @all.
func (m *missed) quoted() (list []reads.MissedMessage) {
	for _, personal := range []bool{true, false} {
		for _, one := range slices.Backward(m.Messages) {
			if one.Personal == personal && len(list) < quotesMax {
				list = append(list, one)
			}
		}
	}
	slices.SortFunc(list, func(a, b reads.MissedMessage) int { return cmp.Compare(a.Seq, b.Seq) })
	return list
}

// compose reads the current content of the messages and writes the email. The email has no items if no message is left.
func (e emailer) compose(ctx context.Context, to *user.Mailbox, d *digest) (email.Message, error) {
	p, site := locales.NewPrinter(to.Language), e.Mailer.Site()
	unsubscribe := e.Mailer.Link(UnsubscribePath + Unsubscription{to.Account.User, to.NoticesTo()}.Token(e.Secret()))
	msg := email.Message{
		To: to.NoticesTo(), Locale: to.Language, Unsubscribe: unsubscribe,
		Button: email.Link{Label: p.Text("mail.noticeOpen", locales.Values{"site": site}), URL: e.Mailer.Link("/")},
		Footer: []string{p.Text("mail.noticeReason", nil)},
		FooterLinks: []email.Link{
			{Label: p.Text("mail.noticeSettings", nil), URL: e.Mailer.Link("/#settings/notifications")},
			{Label: p.Text("mail.unsubscribe", nil), URL: unsubscribe},
		},
	}
	for i := range min(len(d.scheduled), quotedConvsMax) {
		u, scheduled := to.Account.User, &d.scheduled[i].Scheduled
		n := e.scheduledNotice(u, scheduled, e.reminded(ctx, u, scheduled), to.Language)
		item := email.Item{Title: n.Title, URL: e.Mailer.Link("/"), Quotes: []email.Quote{{Text: n.Text}}}
		if n.Seq != 0 {
			item.URL = e.linkTo(&n)
		}
		msg.Items = append(msg.Items, item)
	}
	convs, shown, more := d.convs, len(msg.Items), len(d.scheduled)-len(msg.Items)
	for i := range convs {
		more += len(convs[i].Messages)
		if i >= quotedConvsMax {
			continue
		}
		items, err := e.quote(ctx, to, &convs[i])
		if err != nil {
			return msg, err
		}
		more -= min(len(convs[i].Messages), quotesMax)
		for _, item := range items {
			shown += len(item.Quotes)
		}
		msg.Items = append(msg.Items, items...)
	}
	if more > 0 {
		msg.Items = append(msg.Items, email.Item{Note: p.Text("mail.noticeMore", locales.Values{"number": more})})
	}
	msg.Subject = p.Text("mail.noticeSubject", locales.Values{"messages": p.Text("push.newMessages", locales.Values{"count": shown + more}), "site": site})
	if len(convs) == 0 && len(d.scheduled) > 0 {
		msg.Subject, msg.Footer = p.Text("push.withSender", locales.Values{"name": site, "text": msg.Items[0].Title}), nil
	}
	if visitor := to.AsVisitor(); visitor.Address != "" {
		forVisitor(&msg, visitor.Page)
	}
	return msg, nil
}

// forVisitor makes a notice lead to the page with the visitor's chat, because a visitor cannot sign in to the web client.
func forVisitor(msg *email.Message, page string) {
	p := locales.NewPrinter(msg.Locale)
	msg.Button = email.Link{Label: p.Text("mail.visitorOpen", nil), URL: page}
	msg.Footer = []string{p.Text("mail.visitorReason", nil)}
	msg.FooterLinks = []email.Link{{Label: p.Text("mail.unsubscribe", nil), URL: msg.Unsubscribe}}
	for i := range msg.Items {
		if msg.Items[i].URL != "" {
			msg.Items[i].URL = page
		}
	}
}

func (e emailer) linkTo(n *Notice) string {
	return e.Mailer.Link(fmt.Sprintf("/c/%s/%d", url.QueryEscape(string(n.Conv)), n.Seq))
}

// quote returns one linked item for each mention, and for each run of direct messages in the same thread.
func (e emailer) quote(ctx context.Context, to *user.Mailbox, m *missed) (items []email.Item, err error) {
	u, p := to.Account.User, locales.NewPrinter(to.Language)
	var thread chat.Seq
	for _, one := range m.quoted() {
		entry, err := e.newest(ctx, u, &news{FeedRow: m.row, told: one.MsgNo - 1}, one.Seq, true)
		if err != nil {
			return nil, err
		}
		if entry == nil { // it has just been deleted
			continue
		}
		content := e.newMessage(ctx, u, &m.row, entry)
		n := content.localized(to.Language)
		if to.AsVisitor().Address != "" { // a visitor may never return to read the rest, and the ticket's title is meant for agents
			n.Title, n.From = cmp.Or(n.From, n.Title), ""
			if n.Text != "" {
				n.Text = cutAt(plainText(entry), answerRunes)
			}
		}
		if len(items) == 0 || !rows.IsDirect(n.Conv) || n.Thread != thread {
			items = append(items, email.Item{Title: n.Title, URL: e.linkTo(n)})
		}
		if from := entry.Structure().Forward; from != nil && n.Text != "" { // the words are not the sender's
			n.From = p.Text("mail.noticeForwarded", locales.Values{"name": e.senderName(ctx, u, &m.row, from.Sender)})
		}
		last := &items[len(items)-1]
		last.Quotes = append(last.Quotes, email.Quote{Author: n.From, Text: cmp.Or(n.Text, p.Text("push.newMessage", nil))})
		thread = n.Thread
	}
	return items, nil
}
