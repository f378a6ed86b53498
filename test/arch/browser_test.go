package arch

import (
	"regexp"
	"strings"
	"testing"
)

// TestBrowserTestsReadVisibleText finds browser tests that read textContent, with which an assertion passes although nobody can see the text.
func TestBrowserTestsReadVisibleText(t *testing.T) {
	reads := regexp.MustCompile(`\.textContent\b( [^=]| ==|[^ ]|$)`)
	for path, text := range handWritten(t, ".go", ".js", ".jsx") {
		if !strings.HasPrefix(path, "test/e2e/") || path == "test/e2e/browsertest/driver.js" {
			continue
		}
		for i, line := range strings.Split(text, "\n") {
			if reads.MatchString(line) {
				t.Errorf("%s:%d reads textContent: use driver.visibleText, or driver.wholeText to check that a text is absent", path, i+1)
			}
		}
	}
}
