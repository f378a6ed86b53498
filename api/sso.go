package api

import (
	"net/http"
	"net/url"

	"github.com/labstack/echo/v4"

	"github.com/chatnode/chatnode/service/account/sso"
)

// atProvider runs a call that may wait for an identity provider. It releases the request's work slot (its share of the
// concurrency limit), so that a slow provider does not block other requests.
func atProvider[T any](c *call, ask func() (T, error)) (answer T, err error) {
	c.secret = true
	err = c.waiting("long-running requests", func() (err error) {
		answer, err = ask()
		return err
	})
	return answer, err
}

// redirect responds with the redirect and cookies of one step of a single sign-on. If err is not nil, it returns err instead.
func (c *call) redirect(step sso.Step, err error) error {
	if err != nil {
		return err
	}
	for _, cookie := range step.Cookies {
		c.SetCookie(cookie)
	}
	c.Response().Header().Set(echo.HeaderCacheControl, "no-store")
	c.Response().Header().Set(echo.HeaderReferrerPolicy, "no-referrer")
	return c.Redirect(http.StatusSeeOther, step.URL)
}

// form returns the query parameters of a GET request, or the form body of a POST request.
func (c *call) form() (url.Values, error) {
	if c.Request().Method == http.MethodGet {
		return c.QueryParams(), nil
	}
	b, err := c.s.read(c)
	if err != nil {
		return nil, err
	}
	form, err := url.ParseQuery(string(b))
	return form, require(err == nil, "the request body must be form-encoded (application/x-www-form-urlencoded)")
}

func (s *Server) beginSignIn(c *call) error {
	return c.redirect(atProvider(c, func() (sso.Step, error) { return s.deps.SSO.Begin(c.Request(), c.name) }))
}

func (s *Server) finishSignIn(c *call) error {
	answer, err := c.form()
	if err != nil {
		return err
	}
	return c.redirect(atProvider(c, func() (sso.Step, error) { return s.deps.SSO.Finish(c.Request(), c.name, answer, c.network()) }))
}

func (s *Server) beginDevice(c *call) error {
	return c.ok(atProvider(c, func() (sso.Device, error) { return s.deps.SSO.BeginDevice(c.ctx(), c.name, c.network()) }))
}

type signInCode struct {
	Code     string `json:"code"`
	Verifier string `json:"verifier"`
}

func (s *Server) redeem(c *call, body signInCode) error {
	return c.ok(atProvider(c, func() (sso.Redeemed, error) {
		return s.deps.SSO.Redeem(c.ctx(), c.name, body.Code, body.Verifier, c.network())
	}))
}

func (s *Server) linkIdentity(c *call, body sso.LinkRequest) error {
	return c.ok(s.deps.SSO.Link(c.ctx(), c.who, c.name, body))
}

func (s *Server) logoutByProvider(c *call) error {
	form, err := c.form()
	if err != nil {
		return err
	}
	return c.done(c.waiting("long-running requests", func() error { return s.deps.SSO.Logout(c.ctx(), c.name, form.Get("logout_token")) }))
}
