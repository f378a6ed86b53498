package linkpreview

import (
	"bufio"
	"bytes"
	"io"
	"mime"
	"net/http"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/net/html"
	"golang.org/x/net/html/charset"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	xunicode "golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/chatnode/chatnode/chat"
)

const sniffBytes = 512 // the number of bytes that [http.DetectContentType] examines

// readPage returns a preview from a page's metadata, without the URL. It stops reading once it has the metadata. If the page is
// truncated, it uses what it has received.
func readPage(body io.Reader, contentType string) chat.LinkPreview {
	if contentType == "" {
		buffered := bufio.NewReader(body)
		first, _ := buffered.Peek(sniffBytes) // a short page may have fewer bytes
		contentType, _, _ = strings.Cut(http.DetectContentType(first), ";")
		body = buffered
	}
	mediaType, _, _ := strings.Cut(contentType, ";")
	if mediaType, _, _ = mime.ParseMediaType(mediaType); mediaType != "text/html" && mediaType != "application/xhtml+xml" {
		return chat.LinkPreview{}
	}
	// The charset may be declared anywhere in the <head> element, so the page is scanned twice: first as raw bytes, then decoded.
	var raw bytes.Buffer
	first := scan(io.TeeReader(body, &raw))
	decoder := xunicode.BOMOverride(first.encoding(contentType).NewDecoder())
	return scan(transform.NewReader(&raw, decoder)).preview()
}

// metadata holds the first value of each metadata name on a page.
type metadata map[string]string

const (
	titleElement = "<title>"
	charsetName  = "<charset>"
)

// sources returns the metadata names for the title, the description and the site name, in order of preference.
func sources() (title, text, site []string) {
	return []string{"og:title", "twitter:title", titleElement}, []string{"og:description", "twitter:description", "description"},
		[]string{"og:site_name", "application-name"}
}

func scan(page io.Reader) metadata {
	m, z := make(metadata), html.NewTokenizer(page)
	drawings := 0 // number of open svg elements, which have their own title elements
	for {
		kind := z.Next()
		if kind == html.ErrorToken {
			return m
		}
		name, _ := z.TagName()
		switch tag, opens := string(name), kind == html.StartTagToken; {
		case tag == "meta":
			m.addMeta(z)
		case tag == "title" && opens && drawings == 0:
			if z.Next() == html.TextToken {
				m.add(titleElement, string(z.Text()))
			}
		case tag == "svg" && opens:
			drawings++
		case tag == "svg" && kind == html.EndTagToken:
			drawings = max(drawings-1, 0)
		case (tag == "body" || tag == "head" && !opens) && m.complete():
			return m
		}
	}
}

// complete reports whether the page's <head> element has provided enough metadata. It may not have, because streamed pages send their
// metadata in <body>.
func (m metadata) complete() bool {
	title, text, _ := sources()
	return m["og:title"] != "" || m.first(title) != "" && m.first(text) != ""
}

func (m metadata) addMeta(z *html.Tokenizer) {
	attributes := make(map[string]string)
	for more := true; more; {
		var name, value []byte
		name, value, more = z.TagAttr()
		attributes[string(name)] = string(value)
	}
	content := attributes["content"]
	if strings.EqualFold(attributes["http-equiv"], "content-type") {
		m.add(charsetName, charsetOf(content))
	}
	m.add(charsetName, attributes["charset"])
	for _, attribute := range [...]string{"property", "name"} { // sites use these two attributes interchangeably
		if name := strings.ToLower(strings.TrimSpace(attributes[attribute])); !strings.HasPrefix(name, "<") {
			m.add(name, content)
		}
	}
}

func (m metadata) add(name, value string) {
	if value = strings.TrimSpace(value); m[name] == "" && value != "" {
		m[name] = value
	}
}

func (m metadata) first(names []string) string {
	for _, name := range names {
		if m[name] != "" {
			return m[name]
		}
	}
	return ""
}

// charsetParameter is more lenient than package mime, as browsers are.
var charsetParameter = regexp.MustCompile(`(?i)charset\s*=\s*["']?([\w:.-]+)`)

func charsetOf(contentType string) string {
	if match := charsetParameter.FindStringSubmatch(contentType); match != nil {
		return match[1]
	}
	return ""
}

// encoding selects the character encoding as browsers do: from the Content-Type header, and otherwise from the page. The metadata
// m must come from the undecoded bytes.
func (m metadata) encoding(contentType string) encoding.Encoding {
	if e, _ := charset.Lookup(charsetOf(contentType)); e != nil {
		return e
	}
	// If the charset declaration was readable without decoding, the page cannot be UTF-16, whatever it declares.
	if e, name := charset.Lookup(m[charsetName]); e != nil && !strings.HasPrefix(name, "utf-16") {
		return e
	}
	if title, text, _ := sources(); utf8.ValidString(m.first(title) + m.first(text)) {
		return xunicode.UTF8
	}
	return charmap.Windows1252
}

func (m metadata) preview() chat.LinkPreview {
	title, text, site := sources()
	p := chat.LinkPreview{
		Title: oneLine(m.first(title), chat.PreviewTitleRunesMax),
		Text:  oneLine(m.first(text), chat.PreviewTextRunesMax),
		Site:  oneLine(m.first(site), chat.PreviewSiteRunesMax),
	}
	if p.Text == p.Title {
		p.Text = ""
	}
	return p
}

// oneLine returns s as a single line of at most runesMax characters. It removes control and invisible characters that could be
// used for spoofing.
func oneLine(s string, runesMax int) string {
	s = strings.Map(func(r rune) rune {
		switch {
		case unicode.IsControl(r):
			return ' '
		case unicode.Is(unicode.Bidi_Control, r), r == '\u200b', r == '\ufeff':
			return -1
		}
		return r
	}, s)
	runes := []rune(strings.Join(strings.Fields(s), " "))
	if len(runes) <= runesMax {
		return string(runes)
	}
	return strings.TrimSpace(string(runes[:runesMax-1])) + "…"
}
