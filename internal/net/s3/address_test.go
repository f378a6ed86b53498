package s3

import (
	"context"
	"errors"
	"net"
	"net/http"
	"strings"
	"testing"
)

type roundTripFunc func(*http.Request) (*http.Response, error)

func (f roundTripFunc) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// TestRequestURL checks addressing styles and bucket names. It handles the requests in memory, and opens no connection.
func TestRequestURL(t *testing.T) {
	for address, want := range map[string]string{
		"s3://media/p?region=eu-west-1":                                    "https://media.s3.eu-west-1.amazonaws.com/p/k",
		"s3://media?region=xx-future-9":                                    "https://media.s3.xx-future-9.amazonaws.com/k",
		"s3://media?region=eu-west-1&addressing=path":                      "https://s3.eu-west-1.amazonaws.com/media/k",
		"s3://my.media?region=eu-west-1":                                   "https://s3.eu-west-1.amazonaws.com/my.media/k",
		"s3://Old_Media?region=us-east-1":                                  "https://s3.us-east-1.amazonaws.com/Old_Media/k",
		"s3://media?endpoint=http://s3.example.org:9000":                   "http://s3.example.org:9000/media/k",
		"s3://media?endpoint=s3.example.org&addressing=virtual":            "https://media.s3.example.org/k",
		"s3://media?endpoint=https://s3.dualstack.eu-west-1.amazonaws.com": "https://media.s3.dualstack.eu-west-1.amazonaws.com/k",
	} {
		at, _, err := ParseAddress(address)
		if err != nil {
			t.Fatalf("%s: %v", address, err)
		}
		b, err := Open(Config{Address: at, Getenv: strings.ToLower})
		if err != nil {
			t.Fatalf("%s: %v", address, err)
		}
		var got string
		b.transport.RegisterProtocol(at.Endpoint.Scheme, roundTripFunc(func(r *http.Request) (*http.Response, error) {
			got = r.URL.String()
			return &http.Response{StatusCode: http.StatusNoContent, Header: http.Header{}, Body: http.NoBody}, nil
		}))
		b.transport.DialContext = func(context.Context, string, string) (net.Conn, error) {
			return nil, errors.New("the test must not connect")
		}
		if err := b.Delete(t.Context(), "k"); err != nil || got != want {
			t.Errorf("%s: requested %s with the error %v, want %s", address, got, err, want)
		}
	}
}

func TestPartBytes(t *testing.T) {
	for _, size := range []int64{SingleBytesMax + 1, partsMax * partBytesMin, partsMax*partBytesMin + 1, 1 << 40} {
		if part := partBytes(size); part < 5<<20 || part > 110<<20 || part*partsMax < size {
			t.Errorf("an object of %d bytes has parts of %d bytes", size, part)
		}
	}
}
