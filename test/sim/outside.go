package sim

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/http"
	"net/netip"
	"sync"

	"github.com/chatnode/chatnode/test/sim/simnet"
)

// OutsideHost is the address of [ServeHTTPS].
const OutsideHost = "127.76.254.3"

// outsideCertificate returns the certificate of OutsideHost, and makes it the only one that this process trusts. That needs the GODEBUG
// setting x509usefallbackroots=1, and is possible only once.
var outsideCertificate = sync.OnceValues(func() (tls.Certificate, error) {
	public, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return tls.Certificate{}, err
	}
	template := &x509.Certificate{NotAfter: Epoch().AddDate(1, 0, 0), IPAddresses: []net.IP{net.ParseIP(OutsideHost)}}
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

// ServeHTTPS runs an outside service on the simulated network, such as the receiver of webhooks, until stop is called.
func ServeHTTPS(ctx context.Context, network *simnet.Network, handler http.Handler) (stop func(), _ error) {
	certificate, err := outsideCertificate()
	if err != nil {
		return nil, err
	}
	process := network.Process(netip.MustParseAddr(OutsideHost))
	listener, err := process.Listen(ctx, OutsideHost+":443")
	if err != nil {
		return nil, err
	}
	server := &http.Server{Handler: handler, TLSConfig: &tls.Config{Certificates: []tls.Certificate{certificate}}}
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.ServeTLS(listener, "", "") }) // a failure shows as a missing request
	return func() { process.Kill(); serving.Wait() }, nil
}
