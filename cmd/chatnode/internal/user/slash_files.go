package user

import (
	"cmp"
	"context"
	"errors"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

// movesFiles reports whether line is a slash command that transfers a file. Such commands run without a timeout.
func movesFiles(line string) bool {
	name, _, _ := strings.Cut(line, " ")
	return name == "/attach" || name == "/download"
}

// attachFile runs /attach PATH TEXT.
func (c *slashCommands) attachFile(ctx context.Context, conv chat.ConvID, rest string) (string, error) {
	path, text := c.app.cutPath(rest)
	if path == "" {
		return "", errors.New("specify a file or URL, as in /attach tea.png TEXT or /attach https://example.org/tea.png TEXT")
	}
	s := fileSender{app: c.app, c: c.c, meter: &c.meter, paths: []string{path}}
	if _, err := s.send(ctx, c.mention.fill(ctx, client.Message{Conv: conv, Text: text})); err != nil {
		return "", err
	}
	return strings.Join(s.notes, "\n"), nil
}

// cutPath splits a path from the start of the argument `line`, using shell quoting rules. Terminals add quotes or
// backslashes when a file is dropped onto them.
func (a *app) cutPath(line string) (path, rest string) {
	var word strings.Builder
	quote, escaped := rune(0), false
	for i, r := range line {
		switch {
		case escaped:
			word.WriteRune(r)
			escaped = false
		case quote != 0 && r == quote:
			quote = 0
		case quote != 0:
			word.WriteRune(r)
		case r == '\\' && filepath.Separator != '\\':
			escaped = true
		case (r == '"' || r == '\'') && strings.ContainsRune(line[i+1:], r) && (i == 0 || line[0] == byte(r)):
			quote = r
		case r == ' ':
			return a.inHome(word.String()), strings.TrimSpace(line[i:])
		default:
			word.WriteRune(r)
		}
	}
	return a.inHome(word.String()), ""
}

func (a *app) inHome(path string) string {
	if home := a.Env("HOME"); home != "" && (path == "~" || strings.HasPrefix(path, "~/")) {
		return home + path[1:]
	}
	return path
}

// namedFiles returns the attachments of the message whose number is at the start of the argument `line`. Without a
// number, it uses the latest message that has attachments.
func (c *slashCommands) namedFiles(ctx context.Context, conv chat.ConvID, line string) (files []sharedFile, rest string, err error) {
	first, rest, _ := strings.Cut(line, " ")
	seq, ok := messageNumber(first)
	if !ok {
		seq, rest = 0, line
	}
	ctx, cancel := context.WithTimeout(ctx, adminclient.Timeout)
	defer cancel()
	files, err = filesOfMessage(ctx, c.c, conv, seq)
	return files, strings.TrimSpace(rest), err
}

// save runs /download [NUMBER] [DIRECTORY].
func (c *slashCommands) save(ctx context.Context, conv chat.ConvID, line string) (string, error) {
	files, rest, err := c.namedFiles(ctx, conv, line)
	if err != nil {
		return "", err
	}
	dir, more := c.app.cutPath(rest)
	if more != "" {
		return "", errors.New(`put a directory name that contains spaces in quotes, as in /download 17 "My files"`)
	}
	var said []string
	for i := range files {
		path, err := saveFile(ctx, c.c, &c.meter, cmp.Or(dir, "."), conv, files[i].Attachment)
		if err != nil {
			return strings.Join(said, "\n"), err
		}
		said = append(said, "saved as "+path)
	}
	return strings.Join(said, "\n"), nil
}

// openFiles runs /open [NUMBER]. It opens a download link, not a local copy: the node's response headers stop the
// browser from executing untrusted content, whereas the desktop would choose a program by the file's extension.
func (c *slashCommands) openFiles(ctx context.Context, conv chat.ConvID, line string) (string, error) {
	files, rest, err := c.namedFiles(ctx, conv, line)
	if rest != "" {
		return "", errors.New("/open accepts only a message number, such as 17; without a number, it opens the latest file")
	}
	if err != nil {
		return "", err
	}
	var said []string
	for i := range files {
		link, expires, err := c.c.FileLink(ctx, conv, files[i].Attachment)
		if err != nil {
			return strings.Join(said, "\n"), err
		}
		said = append(said, cli.OneLine(files[i].Name)+", available to anyone with this link until "+expires.Format("15:04")+":", cli.OneLine(link))
		if err := c.app.browse(link); err != nil {
			return strings.Join(said, "\n"), err
		}
	}
	return strings.Join(said, "\n"), nil
}

// browse opens a URL in the user's browser. It does nothing if there is no desktop, for example over SSH.
func (a *app) browse(address string) error {
	program := a.Env("BROWSER")
	switch {
	case program != "":
	case runtime.GOOS == "darwin":
		program = "open"
	case a.Env("DISPLAY") != "" || a.Env("WAYLAND_DISPLAY") != "":
		program = "xdg-open"
	default:
		return nil
	}
	browser := exec.Command(program, address) //nolint:noctx // the browser outlives the chat
	browser.Env = a.Environ
	if err := browser.Start(); err != nil {
		return err
	}
	go browser.Wait() //nolint:errcheck // reap the process, so that it does not become a zombie
	return nil
}
