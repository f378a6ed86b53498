package api

import (
	"net/http"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/wire/twofactor"
)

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

// WithClient returns r with its sender in the context, for the sign-in history. The argument `admin` is the caller of an admin route.
func WithClient(r *http.Request, admin chat.UserID) *http.Request {
	from := account.Client{Address: ratelimit.Host(r), Browser: r.Header.Get("Origin") != "", Admin: admin} // browsers send it with every POST
	return r.WithContext(account.WithClient(r.Context(), from))
}

// grant is the response to a successful sign-in.
type grant struct {
	User    chat.UserID   `json:"user"`
	Device  chat.DeviceID `json:"device"`
	Token   string        `json:"token"`
	EndsMS  int64         `json:"expires_ms"`
	Refresh string        `json:"refresh_token"`
	Joined  chat.ConvID   `json:"joined,omitempty"`

	RecoveryCodes []string `json:"recovery_codes,omitempty"`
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
		err = chat.E("http", chat.Invalid, keyRule, err)
	}
	return id, err
}

// provingDevice is a device that may present a second factor.
type provingDevice struct {
	device
	SecondFactor *twofactor.Proof `json:"second_factor"`
}

func (d provingDevice) of(c *call) account.Device {
	out := d.device.of(c)
	out.SecondFactor = d.SecondFactor
	out.Request, _ = c.idempotencyKey() // a sign-in with a password accepts a malformed key
	return out
}

type ticketUse struct {
	Ticket   string `json:"ticket"`
	Password string `json:"new_password"`
	provingDevice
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
	provingDevice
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
		Guest      bool `json:"guest,omitempty"`
		Confined   bool `json:"confined,omitempty"`
	}{c.who.User, c.who.Device, c.who.Admin, c.who.ScopeNames(), c.who.IsApp(), c.who.Restricted, c.who.Guest && !c.who.Provisional, c.who.Confined})
}

type passwordChange struct {
	Was            string `json:"password"`
	Password       string `json:"new_password"`
	RevokeWebhooks bool   `json:"revoke_webhooks"`
}

func (s *Server) password(c *call, body passwordChange) error {
	change := s.deps.Accounts.ChangePassword
	if body.RevokeWebhooks {
		change = s.deps.Accounts.ReplaceLeakedPassword
	}
	return c.done(change(c.ctx(), c.who, body.Was, body.Password, c.network()))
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
		Address string        `json:"address,omitempty"`
	}
	list := make([]session, len(all))
	for i, one := range all {
		list[i] = session{one.Device, one.Name, one.OpenedMS, one.RenewedMS, one.Epoch == c.who.Epoch, one.Address}
	}
	return c.json(http.StatusOK, map[string]any{"sessions": list})
}

func (s *Server) endSession(c *call) error {
	return c.done(s.deps.Accounts.EndOwn(c.ctx(), c.who, chat.DeviceID(c.name)))
}
