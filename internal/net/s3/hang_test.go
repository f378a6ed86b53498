package s3

import (
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/minio/minio-go/v7/pkg/credentials"
)

func openAt(t *testing.T, endpoint string, timeout time.Duration) *Bucket {
	t.Helper()
	at, _, err := ParseAddress("s3://tea/?region=r&endpoint=" + endpoint)
	if err != nil {
		t.Fatal(err)
	}
	b, err := Open(Config{Address: at, Getenv: func(string) string { return "key" }, StallTimeout: timeout})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(b.Close)
	return b
}

type hungKeys struct {
	credentials.Static
	until <-chan struct{}
}

func (k *hungKeys) RetrieveWithCredContext(*credentials.CredContext) (credentials.Value, error) {
	<-k.until
	return credentials.Value{}, net.ErrClosed
}

func TestCredentialsThatHang(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := openAt(t, "http://127.0.0.1:1", time.Second)
		b.keys = credentials.New(&hungKeys{until: t.Context().Done()})
		for range 2 {
			begin := time.Now()
			if _, err := b.Stat(t.Context(), "pot"); err == nil || !strings.Contains(err.Error(), "credentials") || time.Since(begin) != time.Second {
				t.Errorf("got %v after %v", err, time.Since(begin))
			}
		}
	})
}

// mutingListener discards what is written to the connections that it accepted before its epoch changed.
type mutingListener struct {
	net.Listener
	epoch atomic.Int64
}

func (l *mutingListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return mutedConn{c, l, l.epoch.Load()}, err
}

type mutedConn struct {
	net.Conn
	from  *mutingListener
	epoch int64
}

func (c mutedConn) Write(p []byte) (int, error) {
	if c.epoch != c.from.epoch.Load() {
		return len(p), nil
	}
	return c.Conn.Write(p)
}

func TestDeadHTTP2ConnectionIsReplaced(t *testing.T) {
	t.Parallel()
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) }))
	listener := &mutingListener{Listener: server.Listener}
	server.Listener, server.EnableHTTP2 = listener, true
	server.StartTLS()
	t.Cleanup(server.Close)
	b := openAt(t, server.URL, 300*time.Millisecond)
	b.transport.TLSClientConfig = server.Client().Transport.(*http.Transport).TLSClientConfig
	for range 2 {
		for attempt := 1; b.Delete(t.Context(), "pot") != nil; attempt++ {
			if attempt == 30 {
				t.Fatal("requests keep failing although new connections work")
			}
		}
		listener.epoch.Add(1)
	}
}
