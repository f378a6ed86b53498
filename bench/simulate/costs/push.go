package costs

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/sim"
	"github.com/chatnode/chatnode/internal/testkit/sim/simnet"
)

const (
	pushHost   = "127.76.254.3"
	pushSecret = "a secret for signing notifications"
)

// pushCertificate returns the certificate of the push endpoint, and makes it the only one that this process trusts. That needs the GODEBUG
// setting x509usefallbackroots=1, and is possible only once.
var pushCertificate = sync.OnceValues(func() (tls.Certificate, error) {
	public, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return tls.Certificate{}, err
	}
	template := &x509.Certificate{NotAfter: sim.Epoch().AddDate(1, 0, 0), IPAddresses: []net.IP{net.ParseIP(pushHost)}}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, key)
	if err != nil {
		return tls.Certificate{}, err
	}
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		return tls.Certificate{}, err
	}
	roots := x509.NewCertPool()
	roots.AddCert(leaf)
	x509.SetFallbackRoots(roots)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, nil
})

// pushEndpoint is an HTTPS server on the simulated network that receives the notification webhooks of all users.
type pushEndpoint struct {
	process *simnet.Process
	serving sync.WaitGroup

	mu      sync.Mutex // guards notices
	notices map[chat.UserID]chan client.Notice
}

func startPushEndpoint(ctx context.Context, network *simnet.Network) (*pushEndpoint, error) {
	certificate, err := pushCertificate()
	if err != nil {
		return nil, err
	}
	e := &pushEndpoint{process: network.Process(netip.MustParseAddr(pushHost)), notices: map[chat.UserID]chan client.Notice{}}
	listener, err := e.process.Listen(ctx, pushHost+":443")
	if err != nil {
		return nil, err
	}
	server := &http.Server{Handler: e, TLSConfig: &tls.Config{Certificates: []tls.Certificate{certificate}}}
	e.serving.Go(func() { _ = server.ServeTLS(listener, "", "") }) // a failure shows as a missing notification
	return e, nil
}

func pushURL(user chat.UserID) string { return "https://" + pushHost + "/" + string(user) }

// ServeHTTP implements [http.Handler].
func (e *pushEndpoint) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	notice, err := client.ReadNotice(r, pushSecret)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	select {
	case e.noticesOf(chat.UserID(strings.TrimPrefix(r.URL.Path, "/"))) <- notice:
	case <-r.Context().Done():
	}
}

func (e *pushEndpoint) noticesOf(user chat.UserID) chan client.Notice {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.notices[user] == nil {
		e.notices[user] = make(chan client.Notice, 1)
	}
	return e.notices[user]
}

func (e *pushEndpoint) close() {
	e.process.Kill()
	e.serving.Wait()
}
