package email

import (
	"errors"
	"net/textproto"
	"regexp"
)

// ErrOutdated means that [Message.Outdated] has stopped a message. It is not a [Failure].
var ErrOutdated = errors.New("the email was not sent because its content is outdated")

// Failure tells the caller of [Mailer.Send] what to do about an error.
type Failure int

const (
	// Outage means that nobody can be mailed: the server is down, or it rejects the password or the sender. Keep the message, and pause.
	Outage Failure = iota + 1
	// Deferred means that other recipients may work. Continue with them, and keep the message for as long as during an outage: the cause
	// can be a full mailbox, but also a misconfiguration such as "relay access denied", which may or may not affect every recipient.
	Deferred
	// Rejected means that the address does not accept mail. Do not retry the message.
	Rejected
)

// FailureOf classifies an error of [Mailer.Send]. It returns 0 for nil.
func FailureOf(err error) Failure {
	switch resultOf(err) {
	case sent:
		return 0
	case rejected:
		return Rejected
	case deferred, denied:
		return Deferred
	}
	return Outage
}

// result is the outcome of a delivery attempt, and the label of its metric.
type result string

const (
	sent     result = "sent"
	rejected result = "rejected" // the mailbox does not exist
	deferred result = "deferred" // the mailbox is temporarily unavailable
	denied   result = "denied"   // the server refuses this message for a reason that the operator must fix
	failed   result = "failed"   // the server is unusable
)

type sendError struct {
	result result
	text   string
}

func (e *sendError) Error() string { return e.text }

func resultOf(err error) result {
	if err == nil {
		return sent
	}
	if e, ok := errors.AsType[*sendError](err); ok {
		return e.result
	}
	return failed
}

// Patterns for the text of a reply. The numbers are enhanced status codes (RFC 3463).
var (
	anyAddress   = regexp.MustCompile(`[^\s<>"]+@[^\s<>",:;]+`)
	aboutSender  = regexp.MustCompile(`(?i)^[45]\.1\.[78]\b|\bsender\b`)
	noMailbox    = regexp.MustCompile(`^5\.(1\.([12346]|10)|2\.1)\b`)
	mailboxWords = regexp.MustCompile(`(?i)user|mailbox|recipient|address`)
	fullMailbox  = regexp.MustCompile(`^[45]\.2\.2\b`)
	policyStatus = regexp.MustCompile(`^5\.[3-7]\.\d`)
	policyWords  = regexp.MustCompile(`(?i)relay|rcpthosts|\bauth|client host|\b(helo|ehlo)\b|denied|prohibit|blocked|blacklist|spam|limit|quota`)
)

// classify interprets the error of a step. Postfix and Exim report a forbidden client or sender only in reply to RCPT TO, so the step and
// the reply code alone do not show that an address is bad. In doubt, the message is kept.
func classify(at step, err error) result {
	if errors.Is(err, errNeedsUTF8) && at == stepRecipient {
		return rejected
	}
	reply, ok := errors.AsType[*textproto.Error](err)
	if !ok || at != stepRecipient && at != stepData || reply.Code == 421 || reply.Code/10 == 53 {
		return failed
	}
	text := anyAddress.ReplaceAllString(reply.Msg, "") // an address such as relay@example.org must not match
	switch code := reply.Code; {
	case aboutSender.MatchString(text):
		return denied
	case code >= 500 && noMailbox.MatchString(text):
		return rejected
	case fullMailbox.MatchString(text), code == 552 && at == stepRecipient:
		return deferred
	case at == stepData, policyStatus.MatchString(text), policyWords.MatchString(text):
		return denied
	case code < 500:
		return deferred
	case (code == 501 || code == 550 || code == 551 || code == 553) && mailboxWords.MatchString(text):
		return rejected
	}
	return denied
}
