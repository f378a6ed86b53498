package linkpreview

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/chatnode/chatnode/chat"
)

const plainHTML = "text/html"

var pages = []struct {
	name, contentType, page string
	want                    string // title|text|site
}{
	{"OpenGraph before all else", plainHTML, `<title>t</title><meta name=twitter:title content=tw><meta name="description" content="d">` +
		`<meta content="Tea" property="og:title"><meta property="og:title" content="second"><meta property='og:description' content='Green'/>` +
		`<meta property="og:site_name" content="Shop">`, "Tea|Green|Shop"},
	{"Twitter card", plainHTML, `<title>t</title><meta property="og:title" content=" "><meta name="twitter:title" content="Tea">` +
		`<meta name="twitter:description" content="Green">`, "Tea|Green|"},
	{"names in the wrong attribute and case", "TEXT/HTML;", `<META NAME="OG:Title" CONTENT="Tea"><meta property="Description" content="Green">`, "Tea|Green|"},
	{"a plain title", plainHTML, "<html><head><title>\n\tTea\n <b>time</b>  </title></head><body>text", "Tea <b>time</b>||"},
	{"entities", plainHTML, `<title>Tea &amp; &#x8336; &mdash;&nbsp;caf&eacute;</title><meta name=description content="&quot;a&quot; &lt;b&gt;">`,
		`Tea & 茶 — café|"a" <b>|`},
	{"a description that repeats the title", plainHTML, `<title>Tea</title><meta name=description content=Tea>`, "Tea||"},
	{"tags in scripts and comments", plainHTML, `<script>"<title>no</title>"</script><!-- <meta property=og:title content=no> --><title>Tea</title>`, "Tea||"},
	{"the title of an icon", plainHTML, `<body><svg><title>Close</title></svg>`, "||"},
	{"metadata streamed into the body", plainHTML, `<head></head><body><svg><title>x</title></svg><title>Tea</title><meta name=description content=Green>`,
		"Tea|Green|"},
	{"XHTML", "application/xhtml+xml", `<?xml version="1.0"?><html><head><title>Tea</title></head></html>`, "Tea||"},
	{"characters that reorder or control", plainHTML, "<title>a\u202eb\x1b[2Jc\x00</title>", "ab [2Jc\ufffd||"},
	{"a long title", plainHTML, "<title>" + strings.Repeat("茶", 500), strings.Repeat("茶", chat.PreviewTitleRunesMax-1) + "…||"},

	{"charset in the header", `text/html; charset="KOI8-R"`, "<meta charset=utf-8><title>\xfe\xc1\xca &eacute;</title>", "Чай é||"},
	{"charset by http-equiv", plainHTML, "<meta http-equiv=Content-Type content='text/html;charset=windows-1251'><title>\xd7\xe0\xe9</title>", "Чай||"},
	{"charset after the title and 1024 bytes", plainHTML, "<title>\x82\xa8\x92\x83</title>" + strings.Repeat(" ", 2000) + "<meta charset='shift_jis'>", "お茶||"},
	{"an unknown charset in the header", "text/html; charset=none", "<meta charset=gb2312><title>\xb2\xe8</title>", "茶||"},
	{"UTF-8 that says it is UTF-16", plainHTML, "<meta charset=utf-16><title>お茶</title>", "お茶||"},
	{"UTF-8 that says nothing", plainHTML, strings.Repeat(" ", 2000) + "<title>thé 🎉</title>", "thé 🎉||"},
	{"Latin-1 that says nothing", plainHTML, "<title>th\xe9 \x80</title>", "thé €||"},
	{"UTF-16", plainHTML, "\xff\xfe<\x00t\x00i\x00t\x00l\x00e\x00>\x00\x36\x83", "茶||"},

	{"HTML without a type", "", "<!DOCTYPE html><meta charset=koi8-r><title>\xfe\xc1\xca</title>", "Чай||"},
	{"a picture without a type", "", "\x89PNG\r\n\x1a\n<title>no</title>", "||"},
	{"text", "text/plain", "<title>no</title>", "||"},
	{"nothing", plainHTML, "", "||"},
}

func inShort(p chat.LinkPreview) string { return p.Title + "|" + p.Text + "|" + p.Site }

func TestPages(t *testing.T) {
	for _, tt := range pages {
		if got := inShort(readPage(strings.NewReader(tt.page), tt.contentType)); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestPageThatBreaksOff(t *testing.T) {
	page := io.MultiReader(strings.NewReader("<title>Tea</title><meta name=descr"), iotest.ErrReader(errors.New("reset")))
	if got := inShort(readPage(page, plainHTML)); got != "Tea||" {
		t.Errorf("got %q, want the title", got)
	}
}

func TestBodyIsLeftUnread(t *testing.T) {
	body := strings.NewReader(strings.Repeat("<p>text", 100_000))
	readPage(io.MultiReader(strings.NewReader(`<head><meta property=og:title content=Tea></head>`), body), plainHTML)
	if read := body.Size() - int64(body.Len()); read > 0 {
		t.Errorf("%d bytes were read after a head that has said all", read)
	}
}

// FuzzPage: whatever a site sends, the log takes the preview.
func FuzzPage(f *testing.F) {
	for _, tt := range pages {
		f.Add(tt.page, tt.contentType)
	}
	f.Fuzz(func(t *testing.T, page, contentType string) {
		p := readPage(strings.NewReader(page), contentType)
		p.URL = "https://tea.example"
		if p.Title != "" && !p.Valid() {
			t.Errorf("%+q is no valid preview", p)
		}
	})
}
