package email

import (
	_ "embed" // for the layout
	"html/template"
	"strings"

	"github.com/chatnode/chatnode/web/locales"
)

const titleRunesMax = 200

//go:embed layout.html
var layoutSource string

var layout = template.Must(template.New("layout").Funcs(template.FuncMap{"title": title, "lines": lines, "paragraph": paragraph}).Parse(layoutSource))

func title(text string) string { return oneLine(text, titleRunesMax) }

// paragraph removes line breaks, so that a name in a sentence cannot start a paragraph of its own.
func paragraph(text string) string { return oneLine(text, len(text)) }

func renderHTML(msg Message, site string, p locales.Printer) (string, error) {
	page := struct {
		Message
		Site, Language, Direction, Start string
	}{msg, site, p.Language(), "ltr", "left"}
	if p.RightToLeft() {
		page.Direction, page.Start = "rtl", "right"
	}
	var html strings.Builder
	err := layout.Execute(&html, page)
	return html.String(), err
}

// renderText marks every quoted line, so that a user's text cannot pose as the server's. Each URL has its own line.
func renderText(msg Message) string {
	var text strings.Builder
	block := func(rows ...string) {
		if b := strings.TrimSpace(strings.Join(rows, "\n")); b != "" {
			text.WriteString(b + "\n\n")
		}
	}
	block(title(msg.Subject))
	for _, p := range msg.Paragraphs {
		block(paragraph(p))
	}
	for _, item := range msg.Items {
		block(title(item.Title), item.URL)
		for _, q := range item.Quotes {
			block(title(q.Author), "> "+strings.Join(lines(q.Text), "\n> "))
		}
		block(paragraph(item.Note))
	}
	block(title(msg.Button.Label), msg.Button.URL)
	for _, p := range msg.Footer {
		block(paragraph(p))
	}
	for _, link := range msg.FooterLinks {
		block(title(link.Label), link.URL)
	}
	return strings.TrimSuffix(text.String(), "\n")
}
