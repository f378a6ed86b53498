package importer

import (
	"fmt"
	"io"
	"io/fs"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
)

func TestRetryAfterLongUpload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const upload = 10 * patience
		start, attempts := time.Now(), 0
		err := retry(t.Context(), func() error {
			if attempts++; attempts == 1 {
				time.Sleep(upload)
			}
			return chat.E("upload", chat.Unavailable, "no leader", nil)
		})
		if retried := time.Since(start) - upload; chat.CodeOf(err) != chat.Unavailable || retried < patience || retried > 2*patience {
			t.Errorf("gave up after %d attempts and %v: %v", attempts, retried, err)
		}
	})
}

func TestUnreadableFilesKeepTheirCause(t *testing.T) {
	for cause, want := range map[error]source.Reason{fs.ErrPermission: forbiddenFile, io.ErrUnexpectedEOF: damagedFile} {
		if got := whyUnreadable(fmt.Errorf("%w: %w", errUnreadable, cause)); got != want {
			t.Errorf("%v is reported as %v, want %v", cause, got, want)
		}
	}
}
