package ws

import (
	_ "embed" // the document is part of the program
	"net/http"

	"github.com/chatnode/chatnode/internal/net/httpgzip"
)

//go:embed asyncapi.json
var asyncAPI []byte

// AsyncAPI serves the machine-readable description of the frames.
func AsyncAPI() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(httpgzip.Body(w.Header(), r, asyncAPI)) // the client may be gone
	})
}
