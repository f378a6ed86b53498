package s3_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/s3"
	"github.com/chatnode/chatnode/internal/net/s3/s3test"
	"github.com/chatnode/chatnode/internal/testkit/require"
)

var allKeys = []string{"a", "b", "c", "d", "e"}

// page returns a listing of at most two keys after the given one. The function `ending` returns the elements that describe the next page.
func page(after string, ending func(truncated bool, last string) string) string {
	rest := slices.DeleteFunc(slices.Clone(allKeys), func(key string) bool { return key <= after })
	contents, last := "", ""
	for _, last = range rest[:min(2, len(rest))] {
		contents += "<Contents><Key>" + last + "</Key><Size>1</Size></Contents>"
	}
	return "<ListBucketResult>" + contents + ending(len(rest) > 2, last) + "</ListBucketResult>"
}

func withoutToken(truncated bool, _ string) string {
	return fmt.Sprintf("<IsTruncated>%t</IsTruncated>", truncated)
}

func withToken(truncated bool, last string) string {
	return withoutToken(truncated, last) + "<NextContinuationToken>" + last + "</NextContinuationToken>"
}

// position returns the key after which a request asks the listing to start.
func position(q url.Values) string {
	return cmp.Or(q.Get("continuation-token"), q.Get("start-after"), q.Get("marker"))
}

func listingServer(t *testing.T, respond func(q url.Values) string) *s3.Bucket {
	t.Helper()
	server := s3test.Start(t)
	server.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
		if body := respond(r.URL.Query()); body == "NotImplemented" {
			s3test.Reject(w, http.StatusNotImplemented, body)
		} else {
			io.WriteString(w, body)
		}
		return true
	})
	return open(t, server.Address(""), s3test.Getenv, 0)
}

func TestListingIsCompleteOrFails(t *testing.T) {
	require.Long(t)
	for name, tt := range map[string]struct {
		respond func(q url.Values) string
		wantErr string
	}{
		"version 2":                      {respond: func(q url.Values) string { return page(position(q), withToken) }},
		"version 2 treated as version 1": {respond: func(q url.Values) string { return page(q.Get("marker"), withoutToken) }},
		"start-after is ignored":         {respond: func(q url.Values) string { return page(q.Get("continuation-token"), withToken) }},
		"version 2 is rejected": {respond: func(q url.Values) string {
			if q.Has("list-type") {
				return "NotImplemented"
			}
			return page(position(q), withoutToken)
		}},
		"only the first page has a token": {respond: func(q url.Values) string {
			if position(q) == "" {
				return page("", withToken)
			}
			return page(position(q), withoutToken)
		}},
		"a truncated page claims to be the last": {respond: func(q url.Values) string {
			return page(position(q), func(bool, string) string { return withoutToken(false, "") })
		}},
		"the token is ignored":  {func(url.Values) string { return page("", withToken) }, "does not advance"},
		"the marker is ignored": {func(url.Values) string { return page("", withoutToken) }, "does not advance"},
		"a page is cut off":     {func(url.Values) string { return strings.TrimSuffix(page("c", withToken), "</ListBucketResult>") }, "incomplete"},
		"an empty response":     {func(url.Values) string { return "" }, "incomplete"},
		"a web page":            {func(url.Values) string { return "<html><body>Sign in</body></html>" }, "not a listing"},
		"an error with 200":     {func(url.Values) string { return "<Error><Code>InternalError</Code></Error>" }, "not a listing"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var got []string
			err := listingServer(t, tt.respond).List(t.Context(), "", func(o s3.Object) error {
				got = append(got, o.Key)
				return nil
			})
			if tt.wantErr == "" && (err != nil || !slices.Equal(got, allKeys)) {
				t.Errorf("listed %q with the error %v, want %q", got, err, allKeys)
			}
			if tt.wantErr != "" && (err == nil || !strings.Contains(err.Error(), tt.wantErr)) {
				t.Errorf("listed %q with the error %v, want an error with %q", got, err, tt.wantErr)
			}
		})
	}
}

func TestCanceledListingFails(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	b := listingServer(t, func(q url.Values) string { return page(position(q), withToken) })
	if err := b.List(ctx, "", func(s3.Object) error { cancel(); return nil }); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want context.Canceled", err)
	}
}

func TestProxyErrorIsNotAMissingObject(t *testing.T) {
	server := s3test.Start(t)
	server.Intercept(func(w http.ResponseWriter, r *http.Request) bool { http.NotFound(w, r); return true })
	if _, err := get(t.Context(), open(t, server.Address(""), s3test.Getenv, 0), "pot", 0, -1); chat.CodeOf(err) != chat.Unavailable {
		t.Errorf("got %v, want unavailable", err)
	}
}
