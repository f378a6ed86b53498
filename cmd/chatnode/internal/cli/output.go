package cli

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"text/tabwriter"
	"unicode/utf8"

	"golang.org/x/term"

	"github.com/chatnode/chatnode/internal/ops/humanize"
)

// escaper is a stream that escapes control characters. Each write must consist of whole characters.
type escaper struct{ raw io.Writer }

// Write implements [io.Writer].
func (e escaper) Write(p []byte) (int, error) {
	if _, err := io.WriteString(e.raw, humanize.Escape(string(p))); err != nil {
		return 0, err
	}
	return len(p), nil
}

// EscapeOutput makes standard output and standard error escape all control characters except tabs and newlines, so that no command can
// pass them from a user or server to the terminal. JSON output keeps its meaning. Use [OneLine] for text that must not start a new line.
func (a *App) EscapeOutput() { a.Stdout, a.Stderr = escaper{Raw(a.Stdout)}, escaper{Raw(a.Stderr)} }

// Raw returns a stream without the escaping of [App.EscapeOutput], for output that has escape sequences of its own or must not be changed.
// The caller is responsible for any untrusted text.
func Raw(w io.Writer) io.Writer {
	if e, ok := w.(escaper); ok {
		return e.raw
	}
	return w
}

// Printf writes a result to standard output.
func (a *App) Printf(format string, args ...any) error {
	_, err := fmt.Fprintf(a.Stdout, format, args...)
	return err
}

// WriteJSON prints v as indented JSON.
func WriteJSON(w io.Writer, v any) error {
	enc := json.NewEncoder(w)
	enc.SetIndent("", "  ")
	return enc.Encode(v)
}

// Table prints rows in aligned columns. If a row would wrap more than once on the terminal, it uses [writeCards]
// instead.
func Table(w io.Writer, rows ...[]string) error {
	var text strings.Builder
	t := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	for _, row := range rows {
		for i := range row {
			row[i] = OneLine(row[i])
		}
		fmt.Fprintln(t, strings.Join(row, "\t"))
	}
	_ = t.Flush() // writing to a strings.Builder cannot fail
	if columns := width(w); columns > 0 && widest(text.String()) > 2*columns && len(rows) > 1 {
		text.Reset()
		writeCards(&text, rows)
	}
	_, err := io.WriteString(w, text.String())
	return err
}

// writeCards prints each row as a heading (its first cell) followed by one name and value per line.
func writeCards(w io.Writer, rows [][]string) {
	for _, row := range rows[1:] {
		fmt.Fprintf(w, "%s %s\n", rows[0][0], row[0])
		for i := 1; i < len(row); i++ {
			name, _, _ := strings.Cut(rows[0][i], " ")
			fmt.Fprintf(w, "  %-9s %s\n", name, row[i])
		}
	}
}

func widest(text string) int {
	most := 0
	for line := range strings.Lines(text) {
		most = max(most, utf8.RuneCountInString(strings.TrimRight(line, " \n")))
	}
	return most
}

// width returns the width of w in columns, or 0 if w is not a terminal.
func width(w io.Writer) int {
	f, ok := Raw(w).(*os.File)
	if !ok {
		return 0
	}
	columns, _, err := term.GetSize(int(f.Fd()))
	if err != nil {
		return 0
	}
	return columns
}

// OneLine makes untrusted text safe for a table cell or a line of a list, by escaping control characters and replacing newlines and tabs.
func OneLine(s string) string {
	return strings.NewReplacer("\n", " ", "\t", " ").Replace(humanize.Printable(s))
}

// OrDash returns s, or "-" if s is empty.
func OrDash(s string) string { return cmp.Or(s, "-") }

// IsTerminal reports whether a stream is a terminal.
func IsTerminal(stream any) bool {
	if e, ok := stream.(escaper); ok {
		stream = e.raw
	}
	f, ok := stream.(*os.File)
	if !ok {
		return false
	}
	info, err := f.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}

// ShellQuote returns s as a single shell word, in quotes if it needs them.
func ShellQuote(s string) string {
	plain := func(r rune) bool {
		return 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' || strings.ContainsRune("/._-+:@%,=", r)
	}
	if s != "" && strings.TrimFunc(s, plain) == "" && !strings.HasPrefix(s, "-") {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

// Invocation returns the shell command that starts this program again, given the path with which the program was
// started.
func Invocation(path string) string {
	// The command "go run" starts the program from the build cache or from a temporary directory. The paths of both
	// directories contain "go-build".
	if strings.Contains(path, string(filepath.Separator)+"go-build") {
		return "go run ./cmd/chatnode"
	}
	return ShellQuote(cmp.Or(path, "chatnode"))
}

// PrintSecret prints a secret that cannot be retrieved again.
func (a *App) PrintSecret(secret string) error {
	if secret == "" {
		return nil
	}
	if _, err := fmt.Fprintln(a.Stdout, secret); err != nil {
		return errors.Join(errors.New("the password, API key or sign-in link was created but could not be printed: create a new one"), err)
	}
	return nil
}
