package api

import (
	"net/http"

	"github.com/labstack/echo/v4"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/ratelimit"
	"github.com/chatnode/chatnode/service/account"
)

// accountRoutes registers the routes for accounts, sessions, profiles, settings and contacts.
func (s *Server) accountRoutes() {
	if s.deps.Accounts == nil {
		return
	}
	v1 := s.echo.Group("/v1")
	read := func(serve handler) echo.HandlerFunc { return s.authenticated(auth.Read, serve) }
	manage := func(serve handler) echo.HandlerFunc { return s.authenticated(auth.Profile, serve) }
	v1.POST("/register", s.public(withBody(s.register)))
	v1.POST("/login", s.public(withBody(s.login)))
	v1.POST("/ticket", s.public(withBody(s.ticket)))
	v1.POST("/refresh", s.public(withBody(s.refresh)))
	v1.POST("/logout", s.public(s.logout))
	s.get("/v1/me", s.authenticated(0, s.me))
	v1.POST("/unregister", s.unrestricted(withBody(s.unregister)))
	v1.POST("/password", s.unrestricted(withBody(s.password)))
	s.get("/v1/addresses", s.unrestricted(s.handles))
	v1.PUT("/addresses/:address", s.unrestricted(s.addHandle))
	v1.DELETE("/addresses/:address", s.unrestricted(s.removeHandle))
	s.get("/v1/sessions", s.unrestricted(s.sessions))
	v1.DELETE("/sessions/:device", s.unrestricted(s.endSession))
	s.get("/v1/devices/:device/push", read(withSecret(s.pushTarget)))
	v1.PUT("/devices/:device/push", manage(withRead(withBody(s.setPushTarget))))
	v1.DELETE("/devices/:device/push", manage(s.removePushTarget))
	s.get("/v1/profile", read(s.profile))
	v1.PUT("/profile", manage(withBody(s.setProfile)))
	v1.PUT("/profile/data", manage(withBody(s.setProfileData)))
	v1.PUT("/profile/status", manage(withBody(s.setStatus)))
	s.get("/v1/do-not-disturb", read(s.doNotDisturb))
	v1.PUT("/do-not-disturb", manage(withBody(s.setDoNotDisturb)))
	s.emailNoticeRoutes()
	s.get("/v1/users/:user", read(s.profile))
	s.get("/v1/settings", read(withSecret(s.settings))) // settings may contain secrets
	v1.PUT("/settings/:name", manage(s.setSetting))
	v1.DELETE("/settings/:name", manage(s.removeSetting))
	s.get("/v1/contacts", s.authenticated(auth.Read, s.contacts, "after"))
	v1.PUT("/contacts/:user", manage(withBody(s.setContact)))
	v1.DELETE("/contacts/:user", manage(s.removeContact))
	s.peopleRoutes()
	s.accountMailRoutes()
}

// device contains the fields of a sign-in request that describe the device.
type device struct {
	Device chat.DeviceID `json:"device"`
	Name   string        `json:"device_name"`
}

func (d device) of(c *call) account.Device {
	return account.Device{ID: d.Device, Name: d.Name, Address: c.network()}
}

// network returns the client's IP address or network. Sign-in attempts are throttled separately for each such
// address.
func (c *call) network() string { return ratelimit.Network(ratelimit.Host(c.Request())) }

// grant is the response to a successful sign-in.
type grant struct {
	User    chat.UserID   `json:"user"`
	Device  chat.DeviceID `json:"device"`
	Token   string        `json:"token"`
	EndsMS  int64         `json:"expires_ms"`
	Refresh string        `json:"refresh_token"`
	Joined  chat.ConvID   `json:"joined,omitempty"`
}

type registration struct {
	User       string `json:"user"`
	Password   string `json:"password"`
	Invitation string `json:"invitation"`
	Join       string `json:"join"`
	FullName   string `json:"name"`
	Email      string `json:"email"`
	EmailProof string `json:"email_proof"`
	Locale     string `json:"locale"`
	device
}

func (s *Server) register(c *call, body registration) error {
	request, err := c.idempotencyKey()
	if err != nil {
		return err
	}
	r := account.Registration{Name: body.User, Password: body.Password, Invitation: body.Invitation, Request: request}
	r.Email, r.EmailProof, r.Locale = body.Email, body.EmailProof, body.Locale
	if body.Join != "" {
		if r.Join, err = account.ParseLink(body.Join); err != nil {
			return err
		}
	}
	if r.Profile, err = firstProfile(body.FullName); err != nil {
		return err
	}
	g, err := s.deps.Accounts.Register(c.ctx(), r, body.of(c))
	if err != nil {
		return err
	}
	return c.json(http.StatusCreated, grant(g))
}

// idempotencyKey returns the request's Idempotency-Key, or zero if it has none.
func (c *call) idempotencyKey() (id chat.ClientID, err error) {
	header := c.Request().Header.Get(headerIdempotency)
	if header == "" {
		return id, nil
	}
	if id, err = keyOf(header); err != nil {
		err = chat.E("http", chat.Invalid, "the header "+headerIdempotency+" must be a UUID; reuse the same UUID when you retry", err)
	}
	return id, err
}

type ticketUse struct {
	Ticket   string `json:"ticket"`
	Password string `json:"new_password"`
	device
}

// ticket signs a device in with a single-use ticket.
func (s *Server) ticket(c *call, body ticketUse) error {
	request, err := c.idempotencyKey()
	if err != nil {
		return err
	}
	g, err := s.deps.Accounts.UseTicket(c.ctx(), account.Use{Ticket: body.Ticket, Password: body.Password, Request: request}, body.of(c))
	return c.ok(grant(g), err)
}

type credentials struct {
	User     string `json:"user"`
	Password string `json:"password"`
	device
}

func (s *Server) login(c *call, body credentials) error {
	g, err := s.deps.Accounts.Login(c.ctx(), body.User, body.Password, body.of(c))
	return c.ok(grant(g), err)
}

type refreshToken struct {
	Token string `json:"refresh_token"`
}

func (s *Server) refresh(c *call, body refreshToken) error {
	g, err := s.deps.Accounts.Refresh(c.ctx(), body.Token)
	return c.ok(grant(g), err)
}

// logout revokes the session of the refresh token in the body, or the session of the bearer token if the body has no
// refresh token.
func (s *Server) logout(c *call) error {
	var body refreshToken
	if c.Request().ContentLength != 0 {
		if err := s.fields(c, &body); err != nil {
			return err
		}
	}
	ctx := c.ctx()
	if body.Token != "" {
		return c.done(s.deps.Accounts.EndByToken(ctx, body.Token))
	}
	who, err := s.deps.Verifier.Verify(bearer(c))
	switch {
	case err != nil:
		return err
	case who.Epoch == 0:
		return invalid("this token does not belong to a session, so it cannot be signed out; it stays valid until it expires")
	}
	return c.done(s.deps.Accounts.End(ctx, who.User, who.Device, who.Epoch))
}

func (s *Server) me(c *call) error {
	return c.json(http.StatusOK, struct {
		User   chat.UserID   `json:"user"`
		Device chat.DeviceID `json:"device,omitempty"`
		Admin  bool          `json:"admin"`
		Scopes []string      `json:"scopes"`

		App        bool `json:"app,omitempty"`
		Restricted bool `json:"restricted,omitempty"`
	}{c.who.User, c.who.Device, c.who.Admin, c.who.ScopeNames(), c.who.IsApp(), c.who.Restricted})
}

type passwordChange struct {
	Was      string `json:"password"`
	Password string `json:"new_password"`
}

func (s *Server) password(c *call, body passwordChange) error {
	return c.done(s.deps.Accounts.ChangePassword(c.ctx(), c.who, body.Was, body.Password, c.network()))
}

type confirmation struct {
	Password string `json:"password"`
}

// unregister deletes the caller's account.
func (s *Server) unregister(c *call, body confirmation) error {
	if err := s.deps.Accounts.DeleteOwn(c.ctx(), c.who, body.Password, c.network()); err != nil {
		return err
	}
	return c.json(http.StatusOK, map[string]chat.UserID{"user": c.who.User})
}

func (s *Server) sessions(c *call) error {
	all, err := s.deps.Accounts.Sessions(c.ctx(), c.who.User)
	if err != nil {
		return err
	}
	type session struct {
		Device  chat.DeviceID `json:"device"`
		Name    string        `json:"device_name,omitempty"`
		Opened  int64         `json:"opened_ms"`
		Renewed int64         `json:"renewed_ms"`
		Current bool          `json:"current"`
	}
	list := make([]session, len(all))
	for i, one := range all {
		list[i] = session{one.Device, one.Name, one.OpenedMS, one.RenewedMS, one.Epoch == c.who.Epoch}
	}
	return c.json(http.StatusOK, map[string]any{"sessions": list})
}

func (s *Server) endSession(c *call) error {
	return c.done(s.deps.Accounts.EndOwn(c.ctx(), c.who, chat.DeviceID(c.name)))
}
