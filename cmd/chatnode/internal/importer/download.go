package importer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/archive"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/safedial"
	"github.com/chatnode/chatnode/internal/stall"
)

const (
	downloadBytesMax    = 4 << 30 // the default of files.max_bytes; Slack allows 1 GB
	downloadAttemptsMax = 6
)

var (
	goneFile    = source.Omitted("attachments", "their links are invalid, or the files no longer exist")
	blockedFile = source.Omitted("attachments", "their links point to private network addresses (see --download-allow)")
	deniedFile  = source.Omitted("attachments", "their links require a sign-in")
)

// errDownload marks a download that may succeed later. It stops the conversation.
var errDownload = errors.New("run the command again when the link works, or pass --skip-failed-downloads to continue without such files")

// NewDownloader returns the client for [Options.Downloads]. The links come from the export's authors, so it connects only to public
// addresses and to the given networks.
func NewDownloader(networks []string) (*http.Client, error) {
	dialer, err := safedial.New("--download-allow", networks)
	if err != nil {
		return nil, err
	}
	return &http.Client{
		Transport: &http.Transport{DialContext: dialer.DialContext, ForceAttemptHTTP2: true, MaxIdleConnsPerHost: workersMax * uploadsMax},
		CheckRedirect: func(r *http.Request, earlier []*http.Request) error {
			r.Header.Del("Referer") // it contains the access token
			if len(earlier) == 10 {
				return http.ErrUseLastResponse
			}
			return nil
		},
	}, nil
}

// downloaded is a linked file in a temporary file.
type downloaded struct {
	*io.SectionReader
	io.Closer
}

// download fetches a linked file. It returns the file, the reason to omit it, or an error.
func download(ctx context.Context, c *http.Client, f *source.File) (d *downloaded, omitted source.Reason, err error) {
	policy := backoff.Policy{Min: time.Second, Max: 30 * time.Second, Jitter: true}
	for attempt := 1; ; attempt++ {
		if d, omitted, err = downloadOnce(ctx, c, f); err == nil {
			return d, omitted, nil
		}
		if withURL, ok := errors.AsType[*url.Error](err); ok {
			err = withURL.Err
		}
		if attempt == downloadAttemptsMax || !mono.Sleep(ctx, policy.Delay(attempt)) {
			return nil, omitted, fmt.Errorf("cannot download %s (%s): %w", fileName(f.Name), err.Error(), errDownload)
		}
	}
}

func downloadOnce(ctx context.Context, c *http.Client, f *source.File) (_ *downloaded, omitted source.Reason, err error) {
	ctx, watchdog := stall.Watch(ctx, transferStall, errors.New("no data for one minute"))
	defer watchdog.Stop()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, f.URL, nil)
	if err != nil || req.URL.Hostname() == "" {
		return nil, goneFile, nil // a malformed link only omits its file
	}
	resp, err := c.Do(req)
	switch {
	case errors.Is(err, safedial.ErrBlocked):
		return nil, blockedFile, nil
	case err != nil:
		return nil, omitted, err
	}
	defer resp.Body.Close()
	// Slack responds to an expired token with a redirect to its sign-in page, which must not be imported as the file.
	signInPage := resp.Request.URL != req.URL && strings.HasPrefix(resp.Header.Get("Content-Type"), "text/html") && f.Type != "text/html"
	switch status := resp.StatusCode; {
	case status >= http.StatusInternalServerError, status == http.StatusTooManyRequests, status == http.StatusRequestTimeout:
		return nil, omitted, fmt.Errorf("HTTP status %d", status)
	case status == http.StatusUnauthorized, status == http.StatusForbidden, status == http.StatusOK && signInPage:
		return nil, deniedFile, nil
	case status != http.StatusOK:
		return nil, goneFile, nil
	case resp.ContentLength > downloadBytesMax:
		return nil, oversizeFile, nil
	}
	scratch, err := archive.NewScratch()
	if err != nil {
		return nil, omitted, err
	}
	size, err := io.Copy(scratch, io.LimitReader(watchdog.Reader(resp.Body), downloadBytesMax+1))
	if err != nil || size > downloadBytesMax {
		return nil, oversizeFile, errors.Join(err, scratch.Close())
	}
	return &downloaded{io.NewSectionReader(scratch, 0, size), scratch}, omitted, nil
}
