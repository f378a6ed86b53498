package slackmsg

import (
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/content/markdown"
)

// TestAlertsGainNoFormatting puts text that Slack displays as typed next to, between and inside formatted text.
func TestAlertsGainNoFormatting(t *testing.T) {
	for _, literal := range []string{
		"2*3*4", "a*b*c", "2**8 or 2**16", "a**b**c", "rate(x[5m])*100 > y*2", "count(*), sum(*)", "5 * * * *", "长度*宽度*高度", "Kolleg*innen",
		"snake_case_name", "__init__", "node_cpu_total{job_name=a_b}", "订单_明细_表", "logs/*/app-*.log", "src/**/*.go", "web* or db*", "a~~b~~c",
		`{"Action": "*"}`, "items[*].name", "servers.*.cpu",
	} {
		for _, layout := range []string{"*FIRING* %", "% *FIRING* %", "% _FIRING_ %", "% ~FIRING~ %", "*FIRING*\n% %", "~FIRING % now~"} {
			text := workspace.Text(strings.ReplaceAll(layout, "%", literal)).Text
			spans := markdown.Parse(text)
			if len(spans) != 1 || !strings.HasPrefix(text[spans[0].Start:], "FIRING") ||
				strings.Count(markdown.Plain(text), literal) != strings.Count(layout, "%") {
				t.Errorf("%q in %q became %q with the spans %v", literal, layout, text, spans)
			}
		}
	}
}

func TestItalicsBeforePunctuation(t *testing.T) {
	for _, source := range []string{"هل الاجتماع _غدا_؟", "_نعم_، غدا", "注意：_改期_！好", "¿_Mañana_?"} {
		text := workspace.Text(source).Text
		if !slices.ContainsFunc(markdown.Parse(text), func(s markdown.Span) bool { return s.Kind == markdown.Italic }) {
			t.Errorf("%q became %q, which has no italics", source, text)
		}
	}
}
