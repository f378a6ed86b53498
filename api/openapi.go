package api

import (
	_ "embed" // the document that is served
	"net/http"

	"github.com/labstack/echo/v4"

	"github.com/chatnode/chatnode/internal/net/httpgzip"
)

//go:embed openapi.json
var openAPI []byte

// OpenAPI gives the document that describes the routes.
func OpenAPI() []byte { return append([]byte(nil), openAPI...) }

func serveOpenAPI(c echo.Context) error {
	return c.Blob(http.StatusOK, echo.MIMEApplicationJSON, httpgzip.Body(c.Response().Header(), c.Request(), openAPI))
}
