package backup

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
)

// Pruning would remove the attachments of the backups on a disk that is not mounted.
func TestBrokenLinkIsNotAnEmptyDirectory(t *testing.T) {
	for _, link := range []string{fullDir, fullDir + "backup"} {
		d := &directory{root: t.TempDir()}
		if err := errors.Join(os.MkdirAll(d.locate(link+"/.."), 0o700), os.Symlink(d.locate("unmounted"), d.locate(link))); err != nil {
			t.Fatal(err)
		}
		if list, err := d.list(t.Context(), fullDir); err == nil || !strings.Contains(err.Error(), "mount its disk") {
			t.Errorf("with a broken link at %s: list = %v, %v", link, list, err)
		}
	}
}

func TestUnreadableConfigIsNotANewRepository(t *testing.T) {
	d := &directory{root: t.TempDir()}
	if err := os.Symlink(configFile, d.locate(configFile)); err != nil { // a loop
		t.Fatal(err)
	}
	if _, _, err := d.findConfig(t.Context()); err == nil {
		t.Error("findConfig reports an empty destination")
	}
}

func TestRejectedCredentialsAreNotAMissingObject(t *testing.T) {
	for _, mayList := range []bool{false, true} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if mayList && r.Method == http.MethodGet {
				w.Write([]byte("<ListBucketResult></ListBucketResult>"))
				return
			}
			w.WriteHeader(http.StatusForbidden)
		}))
		t.Cleanup(server.Close)
		b, err := openS3("s3://bucket/backups?region=test&endpoint="+server.URL, &Options{Getenv: func(string) string { return "test" }})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(b.close)
		if o, err := b.stat(t.Context(), "object"); o != nil || (err == nil) != mayList {
			t.Errorf("listing allowed: %v; stat = %v, %v", mayList, o, err)
		}
	}
}
