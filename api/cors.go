package api

import (
	"net/http"
	"time"

	"github.com/labstack/echo/v4"
	"github.com/rs/cors"

	"github.com/chatnode/chatnode/internal/net/origin"
)

// preflightMaxAge is how long a browser remembers that it may ask.
const preflightMaxAge = time.Hour

func corsMethods() []string {
	return append(ReadMethods(), http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete)
}

// allowOrigins lets pages of allowed origins read every answer, errors included
// (CORS). The one cookie is for pages of this host, so credentials are not asked for, and any
// header may come: a page's tools add their own.
func allowOrigins(origins *origin.Guard) echo.MiddlewareFunc {
	rules := cors.New(cors.Options{
		AllowOriginVaryRequestFunc: func(r *http.Request, _ string) (bool, []string) { return origins.Allows(r), nil },
		AllowedMethods:             corsMethods(), // the refusal of a wrong one may be read, too
		AllowedHeaders:             []string{"*"},
		ExposedHeaders:             append(fileHeaders(), echo.HeaderXRequestID, echo.HeaderRetryAfter, echo.HeaderWWWAuthenticate, "Date", headerCluster),
		MaxAge:                     int(preflightMaxAge / time.Second),
		AllowPrivateNetwork:        true, // a page of the Internet may be the client of a node at home
	})
	return func(next echo.HandlerFunc) echo.HandlerFunc {
		return func(c echo.Context) error {
			r := c.Request()
			if r.Header.Get(echo.HeaderUpgrade) != "" { // no page reads what answers it, and the socket looks for itself
				return next(c)
			}
			rules.HandlerFunc(c.Response(), r)
			if c.Response().Committed { // a preflight, which is answered
				return nil
			}
			return next(c)
		}
	}
}
