package slack

import (
	"path"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/unicode/norm"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/archive"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
)

// folder is a folder of the export, which may hold the messages of one conversation.
type folder struct {
	path     string
	days     []*archive.File
	others   []*archive.File
	assigned bool
}

// folders finds the folder of each conversation.
type folders struct {
	all    []*folder
	byPath map[string]*folder
}

func newFolders() *folders { return &folders{byPath: map[string]*folder{}} }

func (fs *folders) add(f *archive.File) {
	dir := path.Dir(f.Name)
	in := fs.byPath[dir]
	if in == nil {
		in = &folder{path: dir}
		fs.byPath[dir], fs.all = in, append(fs.all, in)
	}
	if dailyFile.MatchString(path.Base(f.Name)) {
		in.days = append(in.days, f)
	} else {
		in.others = append(in.others, f)
	}
}

// lastDays returns the name of the latest daily file of each export, by the export's folder.
func (fs *folders) lastDays() map[string]string {
	last := map[string]string{}
	for _, f := range fs.all {
		if len(f.days) > 0 {
			dir := path.Dir(f.path)
			last[dir] = max(last[dir], path.Base(f.days[len(f.days)-1].Name))
		}
	}
	return last
}

// assign gives each conversation the daily files of its folder, and returns the remaining folders that have daily files. Slack names a
// folder after the channel, or after the ID of a direct conversation. Unpacking can change the name, so similar names are tried after
// all exact ones.
func (fs *folders) assign(conversations []*conversation, t *source.Tally) (rest []*folder) {
	take := func(c *conversation, f *folder) {
		if f != nil && !f.assigned {
			f.assigned, c.days = true, append(c.days, f.days...)
			for _, other := range f.others {
				t.Add(otherFile, 1, other.Name)
			}
		}
	}
	for _, c := range conversations {
		for _, p := range c.places {
			for _, name := range []string{c.listing.ID, p.name} {
				if name != "" {
					take(c, fs.byPath[strings.TrimPrefix(p.dir+"/"+name, "./")])
				}
			}
		}
	}
	similar := map[string]*folder{}
	for _, f := range fs.all {
		for _, name := range spellings(path.Base(f.path)) {
			if !f.assigned && len(f.days) > 0 {
				similar[path.Dir(f.path)+"/"+fold(name)] = f
			}
		}
	}
	for _, c := range conversations {
		for _, p := range c.places {
			if len(c.days) == 0 {
				take(c, similar[p.dir+"/"+fold(p.name)])
			}
		}
	}
	for _, f := range fs.all {
		if !f.assigned && len(f.days) > 0 {
			rest = append(rest, f)
		}
	}
	return rest
}

// spellings returns a folder's name and the names that it may have had before it was unpacked. Slack's archives do not mark their names as
// UTF-8, so many tools decode them with a legacy code page.
func spellings(name string) []string {
	all := []string{name}
	for _, page := range []*charmap.Charmap{charmap.CodePage437, charmap.CodePage850, charmap.CodePage866, charmap.ISO8859_1, charmap.Windows1252} {
		if original, err := page.NewEncoder().String(norm.NFC.String(name)); err == nil && original != name && utf8.ValidString(original) {
			all = append(all, original)
		}
	}
	return all
}

// fold removes the differences that file systems introduce: decomposed accents, case, and the characters that Windows forbids.
func fold(name string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(`<>:"/\|?*`, r) {
			return '_'
		}
		return unicode.ToLower(r)
	}, strings.TrimRight(norm.NFC.String(name), ". "))
}
