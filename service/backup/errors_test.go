package backup

import (
	"io/fs"
	"strings"
	"syscall"
	"testing"
)

func TestErrorsNameTheirCauseOnce(t *testing.T) {
	p := new(Repository)
	denied := &fs.PathError{Op: "open", Path: "dest", Err: syscall.EACCES}
	for want, err := range map[string]error{
		"another backup is being written":   lockError("a.tar", syscall.EWOULDBLOCK),
		"no locks available":                lockError("a.tar", syscall.ENOLCK),
		"cannot use the backup destination": p.explain(opTake, p.explain(opTake, denied)),
	} {
		if strings.Count(err.Error(), want) != 1 {
			t.Errorf("want %q once in %q", want, err)
		}
	}
}
