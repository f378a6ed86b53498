//go:build e2e

package web

import (
	_ "embed"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/web/locales"
)

//go:embed testdata/translations.js
var translationsJS string

// walk visits the screens of the chat client and the console in one language, and audits each of them.
type walk struct {
	cluster *clustertest.Cluster
	url     string
	window  window
	catalog *locales.Catalog
	english *locales.Catalog
	pseudo  *pseudoLocale // nil for a real language, which is only checked for overflow

	rendered map[string]bool  // message IDs
	reported map[finding]bool // most findings appear on many screens
}

// finding is a defect that testdata/translations.js reports.
type finding struct{ Kind, Where, Text string }

// screenTour is a part of a walk. It starts on the page at `path`, in a browser that all tours of the walk share.
type screenTour struct {
	name, path string
	run        func(screen)
}

func startWalk(t *testing.T, catalog *locales.Catalog, pseudo *pseudoLocale, size window, nodes int) *walk {
	t.Helper()
	c, secret := clustertest.New(t, clustertest.Config{Groups: 1, Args: privateArgs()}), filepath.Join(t.TempDir(), "scim")
	if err := os.WriteFile(secret, []byte(scimToken), 0o600); err != nil {
		t.Fatal(err)
	}
	for range nodes {
		n := c.Add(t)
		n.Setenv("CHATNODE_AUTH_ISSUERS", fmt.Sprintf(`[{"issuer": "corp", "audience": ["chat"], "prefix": "corp:", "user_claim": "preferred_username",
			"scim_token_file": %q, "keys": [{"file": %[1]q, "algorithm": "HS256"}]}]`, secret))
		n.Start(t)
	}
	c.WaitHealthy(t)
	var serveCatalog http.HandlerFunc
	if pseudo != nil {
		serveCatalog = pseudo.handler(t)
	}
	return &walk{
		cluster: c, url: newCatalogProxy(t, c.Nodes[0], serveCatalog).URL, window: size,
		catalog: catalog, english: shippedCatalogs(t)[locales.Source], pseudo: pseudo,
		rendered: make(map[string]bool), reported: make(map[finding]bool),
	}
}

// run continues after findings, and after a tour that got stuck, so that one run reports as much as possible.
func (w *walk) run(t *testing.T, tours []screenTour) {
	t.Helper()
	first := w.open(t, "")
	for _, tour := range tours {
		t.Run(tour.name, func(t *testing.T) {
			s := screen{within(t, first.person), w}
			s.load(tour.path)
			tour.run(s)
		})
	}
}

// screen operates a page during a walk. Its methods identify an element by a message ID or else by a CSS selector.
type screen struct {
	*person
	walk *walk
}

// open starts a new browser profile, and loads the page at `path` unless that is empty.
func (w *walk) open(t *testing.T, path string) screen {
	t.Helper()
	preferred := w.catalog.Tag.String()
	if w.pseudo != nil {
		preferred = "de" // makes the page request a catalog
	}
	s := screen{openInLanguage(t, preferred, "about:blank", w.window), w}
	command(s.person, emulation.SetTouchEmulationEnabled, emulation.SetTouchEmulationEnabledParams{Enabled: w.window != laptop()})
	if path != "" {
		s.load(path)
	}
	return s
}

func (s screen) load(path string) {
	s.t.Helper()
	s.follow(s.walk.url + path)
	run[any](s.person, filesJS+translationsJS+";0")
}

// target returns the argument of `locate` in testdata/translations.js. A message is looked for in the elements that match `among`.
func (s screen) target(element, among string) map[string]string {
	message := s.walk.catalog.Messages[element]
	if message == nil {
		message = s.walk.english.Messages[element]
	}
	if message == nil {
		return map[string]string{"selector": element}
	}
	var forms []string
	for _, text := range message {
		pieces := messageMarkup.Split(text, -1)
		for i, piece := range pieces {
			pieces[i] = regexp.QuoteMeta(piece)
		}
		forms = append(forms, strings.Join(pieces, ".*"))
	}
	return map[string]string{"selector": among, "pattern": strings.Join(forms, "|"), "id": element}
}

// audit waits for an element, and returns the defects of the whole page.
func (s screen) audit(element string) []finding {
	s.t.Helper()
	var containers []string
	if s.walk.pseudo != nil {
		containers = s.walk.pseudo.containers()
	}
	result := call[struct {
		Findings []finding
		Codes    []string
	}](s.person, "audit", s.target(element, "body *"), containers)
	for _, code := range result.Codes {
		s.walk.rendered[s.walk.pseudo.ids[code]] = true
	}
	return result.Findings
}

var (
	pseudoCode   = regexp.MustCompile(`[А-я]{2}\]`)
	nonWordChars = regexp.MustCompile(`\W+`)
)

// see waits for an element, and reports the defects of the whole page.
func (s screen) see(element string) {
	s.t.Helper()
	for _, f := range s.audit(element) {
		if s.walk.reported[f] {
			continue
		}
		s.walk.reported[f] = true
		text := pseudoCode.ReplaceAllStringFunc(f.Text, func(end string) string { return " = " + s.walk.pseudo.ids[strings.TrimSuffix(end, "]")] + "]" })
		s.t.Errorf("%s: %q (%s)", f.Kind, text, f.Where)
	}
	s.shot(nonWordChars.ReplaceAllString(s.t.Name()+" "+element, " "))
}

// tap presses elements one after the other.
func (s screen) tap(elements ...string) {
	s.t.Helper()
	for _, element := range elements {
		call[bool](s.person, "tap", s.target(element, "button:enabled, a, label, summary"))
	}
}

// show presses an element, and audits the page once another one has appeared.
func (s screen) show(pressed, appears string) {
	s.t.Helper()
	s.tap(pressed)
	s.see(appears)
}

// dialog presses an element, audits the dialog once `appears` is in it, and closes it.
func (s screen) dialog(pressed, appears string) {
	s.t.Helper()
	s.show(pressed, appears)
	s.closeDialog()
}

func (s screen) closeDialog() {
	s.t.Helper()
	call[bool](s.person, "closeDialog")
}

func (s screen) fill(selector, text string) {
	s.t.Helper()
	call[bool](s.person, "fill", selector, text)
}

// goTo navigates within the page, and audits it once an element has appeared.
func (s screen) goTo(path, appears string) {
	s.t.Helper()
	call[bool](s.person, "goTo", path)
	s.see(appears)
}

// openMenu opens the menu of a message with a long press.
func (s screen) openMenu(selector string) {
	s.t.Helper()
	call[bool](s.person, "longPress", selector+" .meta", "", ".menu button")
	s.see(".menu button")
}
