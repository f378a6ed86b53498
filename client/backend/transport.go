package backend

import (
	"cmp"
	"net/http"
	"sync"
)

const idleConnsMax = 100 // to one node; also the default transport's limit for all hosts

// standardTransport is http.DefaultTransport before the program could replace it.
var standardTransport, _ = http.DefaultTransport.(*http.Transport)

// pooledTransport keeps a connection for each concurrent caller, where the standard transport keeps two and reconnects for the others.
// All clients share it, because they are never closed. It is made at the first request, after the program has set its proxy or certificates.
var pooledTransport = sync.OnceValue(func() *http.Transport {
	pooled := standardTransport.Clone()
	pooled.MaxIdleConnsPerHost = cmp.Or(pooled.MaxIdleConnsPerHost, idleConnsMax)
	return pooled
})

// httpClient chooses for each request, because tracing and mocking libraries replace the default transport at any time.
func (c *Client) httpClient() *http.Client {
	if c.http != nil {
		return c.http
	}
	chosen := *http.DefaultClient
	if chosen.Transport == nil && http.DefaultTransport == standardTransport {
		chosen.Transport = pooledTransport()
	}
	return &chosen
}
