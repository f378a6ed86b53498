package email

import (
	"errors"
	"net/mail"
	"strings"
	"unicode"

	"golang.org/x/net/idna"
)

const addressBytesMax = 254 // RFC 5321, section 4.5.3.1.3

var (
	domains    = idna.New(idna.MapForLookup(), idna.BidiRule(), idna.VerifyDNSLength(true))
	errAddress = errors.New("not a valid email address")
)

// ParseAddress checks that s is one address without a display name, and returns it with its domain in lowercase ASCII. It rejects quoted
// local parts and address literals such as ann@[10.0.0.1].
func ParseAddress(s string) (string, error) {
	if !isBareAddress(s) {
		return "", errAddress
	}
	local, domain, _ := strings.Cut(s, "@")
	domain, err := domains.ToASCII(domain)
	if s = local + "@" + domain; err != nil || !isBareAddress(s) {
		return "", errAddress
	}
	return s, nil
}

// HasTopLevelDomain reports whether a valid address ends like one on the internet. It does not for the typing error ann@example.
func HasTopLevelDomain(address string) bool {
	ascii, _ := ParseAddress(address) // "" if it is invalid
	_, domain, _ := strings.Cut(ascii, "@")
	dot := strings.LastIndexByte(domain, '.')
	return dot > 0 && len(domain[dot+1:]) >= 2
}

func isBareAddress(s string) bool {
	// Some mail servers decode an encoded-word in an address, and so deliver to another mailbox than the one that is being verified.
	if len(s) > addressBytesMax || strings.Contains(s, "=?") || strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return false
	}
	a, err := mail.ParseAddress(s)
	return err == nil && a.Address == s
}

func isASCII(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return r > unicode.MaxASCII })
}
