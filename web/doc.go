// Package web serves the web client and the admin console. Their source is in the static directory. `make pages` bundles it into
// the dist directory, which is committed and embedded in the binary.
//
// Invariants:
//
//	W1  The Content Security Policy allows scripts, styles and connections from the node itself, and no inline code.
//	W2  The content of a URL with the current version never changes, so browsers cache it permanently. A URL with another
//	    version returns the current file, which is not cached.
//	W3  Each page loads one minified script and one minified style sheet. The web client loads a second script when the
//	    user first opens a panel, a dialog or the settings.
//	W4  The page's HTML head contains what the client needs before sign-in: a cluster fingerprint for the sign-in page,
//	    and the registration policy.
//	W5  The service worker caches the files of one version. It serves the cached page only when the network fails or is slow.
//	W6  Behind a [Relay], nothing that the remote server sends can run as code in the page.
package web
