package email

import (
	"bytes"
	"crypto/rand"
	"errors"
	netmail "net/mail"
	"regexp"
	"strings"
	"time"

	"github.com/wneessen/go-mail"

	"github.com/chatnode/chatnode/web/locales"
)

// Message is an email to one recipient. Its parts appear in the order of the fields, and empty parts are omitted. All text is plain text
// that may come from users. Translate it with [locales.NewPrinter] and the "mail." messages of the catalogs.
type Message struct {
	To      string // an address without a display name
	Locale  string // the language of the text, which sets the direction of the layout
	Subject string // also the heading

	Paragraphs  []string
	Items       []Item
	Button      Link
	Footer      []string // paragraphs of small print
	FooterLinks []Link

	// Unsubscribe is the URL to which mail clients send a one-click POST request (RFC 8058). It appears only in the headers.
	Unsubscribe string

	// Outdated, if set, is called when the SMTP server is ready for the content, which can be long after [Mailer.Send] was called. If it
	// returns true, Send returns [ErrOutdated].
	Outdated func() bool `json:"-"`

	Priority Priority
	Patience time.Duration // how long [Mailer.Send] waits for a turn; the default is one minute
}

// Item is a titled list of quotes, such as the unread messages of one conversation.
type Item struct {
	Title  string
	URL    string // the target of the title
	Quotes []Quote
	Note   string // follows the quotes, as in "3 more messages"
}

// Quote is something that a user wrote.
type Quote struct{ Author, Text string }

// Link is a labeled URL from [Mailer.Link].
type Link struct{ Label, URL string }

// headerURL matches a URL that fits between angle brackets on one header line.
var headerURL = regexp.MustCompile(`^[!-;=?-~]{1,970}$`)

// compose returns the message in MIME format.
func (m *Mailer) compose(to string, msg Message) ([]byte, error) {
	printer := locales.NewPrinter(msg.Locale)
	_, domain, _ := strings.Cut(m.from.Address, "@")

	out := mail.NewMsg(mail.WithNoDefaultUserAgent())
	out.FromMailAddress(m.from)
	out.ToMailAddress(&netmail.Address{Address: to})
	out.SetDateWithValue(m.limiter.Clock.Now().UTC())
	out.SetMessageIDWithValue(rand.Text() + "@" + domain)
	out.SetGenHeaderPreformatted(mail.HeaderSubject, encodeSubject(title(msg.Subject)))
	out.SetGenHeader(mail.HeaderContentLang, printer.Language())
	out.SetGenHeader("Auto-Submitted", "auto-generated")           // prevents automatic replies (RFC 3834)
	out.SetGenHeader("X-Auto-Response-Suppress", "OOF, AutoReply") // the same for Microsoft Exchange
	if msg.Unsubscribe != "" {
		if !headerURL.MatchString(msg.Unsubscribe) {
			return nil, errors.New("the unsubscribe URL is too long or not escaped")
		}
		out.SetGenHeaderPreformatted(mail.HeaderListUnsubscribe, "<"+msg.Unsubscribe+">") // some providers ignore it if it is folded
		out.SetListUnsubscribePost()
	}
	html, err := renderHTML(msg, m.Site(), printer)
	if err != nil {
		return nil, err
	}
	out.SetBodyString(mail.TypeTextPlain, renderText(msg))
	out.AddAlternativeString(mail.TypeTextHTML, html)
	var data bytes.Buffer
	_, err = out.WriteTo(&data)
	return data.Bytes(), err
}
