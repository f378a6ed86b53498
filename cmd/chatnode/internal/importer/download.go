package importer

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"strings"
	"time"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/archive"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/safedial"
	"github.com/chatnode/chatnode/internal/net/stall"
)

const (
	downloadBytesMax    = 4 << 30 // the default of files.max_bytes; Slack allows 1 GB
	downloadAttemptsMax = 6
	retryAfterMax       = 5 * time.Minute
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
	transport, err := safedial.NewProxyTransport(dialer, &http.Transport{
		ForceAttemptHTTP2: true, HTTP2: stall.Pings(transferStall / 2), TLSHandshakeTimeout: transferStall, MaxIdleConnsPerHost: workersMax * uploadsMax,
	})
	if err != nil {
		return nil, err
	}
	return &http.Client{
		Transport: transport,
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

// busyError is a response that invites another attempt.
type busyError struct {
	status     int
	retryAfter time.Duration
}

// Error implements [error].
func (e busyError) Error() string { return fmt.Sprintf("HTTP status %d", e.status) }

// quotation matches what an error of package http repeats from a response, such as a malformed redirect with the access token.
var quotation = regexp.MustCompile(` ?"(\\.|[^"\\])*"`)

// downloadLimits bound the effort for one file.
type downloadLimits struct {
	bytes    int64
	attempts int
}

// download fetches a linked attachment. It returns the file, the reason to omit it, or an error.
func download(ctx context.Context, c *http.Client, f *source.File) (d *downloaded, omitted source.Reason, err error) {
	return downloadWithin(ctx, c, f, downloadLimits{downloadBytesMax, downloadAttemptsMax})
}

func downloadWithin(ctx context.Context, c *http.Client, f *source.File, limits downloadLimits) (d *downloaded, omitted source.Reason, err error) {
	policy := backoff.Policy{Min: time.Second, Max: 30 * time.Second, Jitter: true}
	for attempt := 1; ; attempt++ {
		if d, omitted, err = downloadOnce(ctx, c, f, limits.bytes); err == nil {
			return d, omitted, nil
		}
		if withURL, ok := errors.AsType[*url.Error](err); ok {
			err = withURL.Err
		}
		busy, _ := errors.AsType[busyError](err)
		proxy, byProxy := errors.AsType[*safedial.ProxyError](err)
		refusedByProxy := byProxy && !temporaryStatus(proxy.Status)
		if attempt == limits.attempts || refusedByProxy || !mono.Sleep(ctx, max(policy.Delay(attempt), busy.retryAfter)) {
			return nil, omitted, fmt.Errorf("cannot download %s (%s): %w", fileName(f.Name), quotation.ReplaceAllString(err.Error(), ""), errDownload)
		}
	}
}

func temporaryStatus(status int) bool {
	return status >= http.StatusInternalServerError || status == http.StatusTooManyRequests || status == http.StatusRequestTimeout
}

func downloadOnce(ctx context.Context, c *http.Client, f *source.File, bytesMax int64) (_ *downloaded, omitted source.Reason, err error) {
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
	switch status := resp.StatusCode; {
	case temporaryStatus(status):
		return nil, omitted, busyError{status, backoff.RetryAfter(resp.Header.Get("Retry-After"), retryAfterMax)}
	case status == http.StatusNotFound, status == http.StatusGone:
		return nil, goneFile, nil
	case status != http.StatusOK:
		return nil, deniedFile, nil
	case resp.ContentLength > bytesMax:
		return nil, oversizeFile, nil
	}
	scratch, err := archive.NewScratch()
	if err != nil {
		return nil, omitted, err
	}
	size, err := io.Copy(scratch, io.LimitReader(watchdog.Reader(resp.Body), bytesMax+1))
	content := io.NewSectionReader(scratch, 0, size)
	// Slack may remove metadata from an image, so the size in the export counts only if the response does not mark its own end.
	unframed := resp.ProtoMajor == 1 && resp.ContentLength < 0 && len(resp.TransferEncoding) == 0 && !resp.Uncompressed
	switch {
	case err != nil:
		err = fmt.Errorf("the transfer failed after %d bytes: %w", size, err)
	case size > bytesMax:
		omitted = oversizeFile
	case isSignInPage(resp, content, f):
		omitted = deniedFile
	case size < f.Size && (unframed || size == 0):
		err = fmt.Errorf("the transfer ended after %d of %d bytes", size, f.Size)
	default:
		return &downloaded{content, scratch}, omitted, nil
	}
	return nil, omitted, errors.Join(err, scratch.Close())
}

// isSignInPage reports whether a successful response is a web page instead of the file. Slack redirects to one if the token has expired,
// and proxies serve their own.
func isSignInPage(resp *http.Response, content *io.SectionReader, f *source.File) bool {
	starts := func(text, prefix string) bool { return strings.HasPrefix(strings.ToLower(text), prefix) }
	redirected := resp.Request.Response != nil
	switch {
	case !starts(resp.Header.Get("Content-Type"), "text/html"), starts(resp.Header.Get("Content-Disposition"), "attachment"),
		f.Size > 0 && content.Size() == f.Size:
		return false
	case f.Type == "application/vnd.slack-docs": // a canvas, which Slack converts to HTML
		return redirected
	case f.Type == "text/html", starts(path.Ext(f.Name), ".htm"):
		return f.Size > 0 || redirected && f.Type != "text/html"
	}
	head := make([]byte, 512)
	n, _ := content.ReadAt(head, 0) // the content may be shorter
	return redirected || bytes.HasPrefix(bytes.TrimLeft(head[:n], "\ufeff \t\r\n"), []byte("<"))
}
