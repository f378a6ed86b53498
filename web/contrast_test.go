package web

import (
	"math"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// What stands on what in the pages, and the least contrast that WCAG 2.2 asks for: 4.5 for text,
// 3 for borders of controls and for graphics.
var pairs = []struct {
	front, back string
	least       float64
}{
	{"ink soft cobalt", "wall panel face mine hover pick warn-bg", 4.5},
	{"ink", "marker ok-bg warn-bg bad-bg", 4.5},
	{"on-fill", "fill", 4.5},
	{"ok", "panel face wall ok-bg", 4.5},
	{"warn", "panel face wall warn-bg pick", 4.5},
	{"bad", "panel face wall bad-bg", 4.5},
	{"edge", "face panel wall", 3},
	{"fill", "face panel", 3},
	{"g0-fg", "g0-bg face wall warn-bg", 4.5}, {"g1-fg", "g1-bg face wall warn-bg", 4.5}, {"g2-fg", "g2-bg face wall warn-bg", 4.5},
	{"g3-fg", "g3-bg face wall warn-bg", 4.5}, {"g4-fg", "g4-bg face wall warn-bg", 4.5}, {"g5-fg", "g5-bg face wall warn-bg", 4.5},
}

func TestContrast(t *testing.T) {
	css, err := os.ReadFile("static/css/tokens.css")
	if err != nil {
		t.Fatal(err)
	}
	colours := map[string][2]string{"on-fill": {"ffffff", "ffffff"}}
	for _, m := range regexp.MustCompile(`--([\w-]+):\s*light-dark\(#([0-9a-f]{6}), #([0-9a-f]{6})\)`).FindAllStringSubmatch(string(css), -1) {
		colours[m[1]] = [2]string{m[2], m[3]}
	}
	for _, p := range pairs {
		for front := range strings.FieldsSeq(p.front) {
			for back := range strings.FieldsSeq(p.back) {
				for i, theme := range []string{"light", "dark"} {
					a, b := luminance(t, colours[front][i]), luminance(t, colours[back][i])
					if got := (max(a, b) + 0.05) / (min(a, b) + 0.05); got < p.least {
						t.Errorf("%s on %s, %s: contrast %.2f, want %.1f", front, back, theme, got, p.least)
					}
				}
			}
		}
	}
}

// luminance is the relative one of WCAG.
func luminance(t *testing.T, hex string) (sum float64) {
	t.Helper()
	n, err := strconv.ParseUint(hex, 16, 32)
	if err != nil {
		t.Fatalf("%q is no colour of tokens.css", hex)
	}
	for i, weight := range []float64{0.2126, 0.7152, 0.0722} {
		v := float64(n>>(16-8*i)&0xff) / 255
		if v <= 0.04045 {
			v /= 12.92
		} else {
			v = math.Pow((v+0.055)/1.055, 2.4)
		}
		sum += weight * v
	}
	return sum
}
