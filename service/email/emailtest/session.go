package emailtest

import (
	"crypto/tls"
	"encoding/base64"
	"net"
	"net/textproto"
	"strings"
)

const ok = "250 OK"

// session is the state of one connection.
type session struct {
	*Server
	conn          net.Conn
	text          *textproto.Conn
	secure        bool
	authenticated bool
	to            string
}

func (s *Server) serve(conn net.Conn) {
	c := &session{Server: s, conn: conn, text: textproto.NewConn(conn), authenticated: s.options.User == ""}
	if s.options.ImplicitTLS {
		c.startTLS()
	}
	c.say(s.reply("CONNECT", "220 mail.example.org ESMTP"))
	for {
		line, err := c.text.ReadLine()
		if err != nil {
			return
		}
		s.mu.Lock()
		s.commands = append(s.commands, line)
		s.mu.Unlock()
		verb, argument, _ := strings.Cut(line, " ")
		c.handle(verb, argument)
	}
}

func (c *session) say(reply string) { _ = c.text.PrintfLine("%s", reply) } // the next read fails too

func (c *session) startTLS() {
	c.text, c.secure = textproto.NewConn(tls.Server(c.conn, c.options.TLS)), true
}

func (c *session) handle(verb, argument string) {
	switch refusal := c.reply(verb, ""); {
	case refusal != "":
		c.say(refusal)
	case verb == "EHLO":
		offers := append([]string{"250-mail.example.org"}, c.options.Extensions...)
		if c.options.TLS != nil && !c.secure {
			offers = append(offers, "STARTTLS")
		}
		c.say(strings.Join(offers, "\r\n250-") + "\r\n250 ENHANCEDSTATUSCODES")
	case verb == "STARTTLS":
		c.say("220 Ready")
		c.startTLS()
	case verb == "AUTH":
		c.say(c.authenticate(argument))
	case verb == "QUIT":
		c.say("221 Bye")
	case !c.authenticated:
		c.say("530 5.7.0 Authentication required")
	case verb == "MAIL":
		c.say(ok)
	case verb == "RCPT":
		c.to = strings.TrimSuffix(strings.TrimPrefix(argument, "TO:<"), ">")
		c.say(c.reply(c.to, ok))
	case verb == "DATA":
		c.say("354 Go ahead")
		c.say(c.receive())
	default:
		c.say("502 5.5.1 Unknown command")
	}
}

func (c *session) authenticate(argument string) string {
	encode := func(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) }
	ask := func(prompt string) string {
		c.say("334 " + encode(prompt))
		line, _ := c.text.ReadLine() // an empty answer is wrong
		return line
	}
	if argument == "LOGIN" {
		c.authenticated = ask("Username:") == encode(c.options.User) && ask("Password:") == encode(c.options.Password)
	} else {
		c.authenticated = argument == "PLAIN "+encode("\x00"+c.options.User+"\x00"+c.options.Password)
	}
	if !c.authenticated {
		return "535 5.7.8 Authentication failed"
	}
	return "235 Authenticated"
}

func (c *session) receive() string {
	raw, err := c.text.ReadDotBytes()
	if err != nil {
		return "451 " + err.Error()
	}
	m, err := Parse(raw)
	if err != nil {
		return "554 5.6.0 " + err.Error()
	}
	if refusal := c.reply(".", ""); refusal != "" {
		return refusal
	}
	m.To = c.to
	c.mu.Lock()
	defer c.mu.Unlock()
	c.mail = append(c.mail, m)
	close(c.arrived)
	c.arrived = make(chan struct{})
	return ok
}
