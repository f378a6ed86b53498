package api

import (
	"cmp"
	"encoding/json"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/service/files/gateway"
	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/wire"
)

// Files is what the routes of files stand on.
type Files struct {
	*gateway.Service
	Cluster string
	Secret  func() *auth.HS256 // seals links
}

// fileAPI serves the routes of files.
type fileAPI struct {
	*Server
	files     *Files
	downloads chan struct{} // one per file that goes out: they take long, and must not use up the places of other answers
	buffers   files.Pieces  // for files that come from other nodes
}

const downloadsLeast = 16

// stallWait is how long a transfer of a file may stand still. As a whole it may take any time.
const stallWait = time.Minute

func (s *Server) fileRoutes() {
	if s.deps.Files == nil {
		return
	}
	most := min(s.cfg.TransfersMax, max(s.deps.Places/4, downloadsLeast)) // each has a file open besides its connection
	f := &fileAPI{Server: s, files: s.deps.Files, downloads: make(chan struct{}, most)}
	const conv, file = "/v1/files/:conv", "/v1/files/:conv/:file"
	upload := func(serve handler) echo.HandlerFunc { return tus(s.authenticated(auth.Send, serve)) }
	s.echo.OPTIONS(conv, tus(f.options))
	s.echo.POST(conv, upload(f.create))
	s.echo.PATCH(file, upload(f.patch))
	s.echo.POST(file, upload(f.overridden))
	s.echo.DELETE(file, upload(f.discard))
	s.echo.PUT(file+"/preview", s.authenticated(auth.Send, f.setPreview))

	download, status := f.withLink(f.download), upload(f.status)
	s.echo.GET(file, download)
	s.echo.HEAD(file, func(c echo.Context) error {
		if c.Request().Header.Get(headerTus) != "" {
			return status(c)
		}
		return download(c)
	})
	s.get(file+"/preview", f.withLink(f.preview))
	s.echo.POST(file+"/link", s.authenticated(auth.Read, withSecret(f.link)))
	s.echo.PUT("/v1/files/cookie", s.authenticated(auth.Read, f.setCookie))
	s.echo.DELETE("/v1/files/cookie", s.public(f.removeCookie))
	s.get("/v1/account/files", s.authenticated(auth.Read, f.ownUsage))
	s.get("/v1/admin/files", s.authenticated(0, f.usage))
}

// ref is the file that the path names.
func (c *call) ref() (gateway.Ref, error) {
	id, err := chat.ParseClientID(c.name)
	return gateway.Ref{User: c.who.User, Conv: c.conv, ID: id}, require(err == nil && !id.IsZero(), "the file ID in the path must be a UUID")
}

const filesPath = "/v1/files/"

func filePath(ref gateway.Ref) string {
	return filesPath + url.PathEscape(string(ref.Conv)) + "/" + ref.ID.String()
}

// cookieName holds the id of the cluster, since cookies ignore ports.
func (s *Server) cookieName() string { return "chatnode_files_" + s.deps.Files.Cluster }

// withCookie is [Server.authenticated] for what a page shows in <img> and <video>, which send no headers: the token may be
// in the cookie. It is for GET and HEAD only.
func (s *Server) withCookie(serve handler, params ...string) echo.HandlerFunc {
	next := s.authenticated(auth.Read, serve, params...)
	return func(c echo.Context) error {
		if bearer(c) == "" && s.deps.Files != nil {
			if cookie, err := c.Cookie(s.cookieName()); err == nil {
				c.Request().Header.Set(echo.HeaderAuthorization, "Bearer "+cookie.Value)
			}
		}
		return next(c)
	}
}

// cookieBytesMax is what browsers keep of a cookie's name and value.
const cookieBytesMax = 4096

func (f *fileAPI) cookie(c *call, value string, maxAge int) error {
	secure := c.IsTLS() || c.Request().Header.Get(echo.HeaderXForwardedProto) == "https"
	c.SetCookie(&http.Cookie{ //nolint:gosec // a node without TLS could not use a secure cookie
		Name: f.cookieName(), Value: value, Path: "/v1", MaxAge: maxAge, HttpOnly: true, Secure: secure, SameSite: http.SameSiteStrictMode,
	})
	c.Response().Header().Set(echo.HeaderCacheControl, "no-store")
	return c.NoContent(http.StatusNoContent)
}

func (f *fileAPI) setCookie(c *call) error {
	if len(f.cookieName())+len(bearer(c)) > cookieBytesMax {
		return chat.E("http", chat.TooLarge, "the token is too large for a cookie (4096 bytes); use signed download links instead", nil)
	}
	return f.cookie(c, bearer(c), 0)
}

func (f *fileAPI) removeCookie(c *call) error {
	c.Response().Header().Set("Clear-Site-Data", `"cache"`) // the browser has kept the files that it has shown
	return f.cookie(c, "", -1)
}

const (
	linkKind = "cnf_"
	linkLife = time.Hour
)

// link is what the parameter link says. The path of its file is sealed with it. It names the session that has asked for
// it, and ends with that.
type link struct {
	User      chat.UserID   `json:"u"`
	Device    chat.DeviceID `json:"d,omitempty"`
	Epoch     uint64        `json:"s,omitempty"`
	Key       bool          `json:"k,omitempty"`
	ExpiresMS int64         `json:"e"`
}

func (f *fileAPI) link(c *call) error {
	ref, _, err := f.find(c, false)
	if err != nil {
		return err
	}
	l := link{ref.User, c.who.Device, c.who.Epoch, c.who.Key, f.deps.Now().Add(linkLife).UnixMilli()}
	body, err := json.Marshal(l)
	sealed := f.files.Secret().Seal(linkKind, f.files.Cluster+filePath(ref), body)
	return c.ok(map[string]any{"url": filePath(ref) + "?link=" + sealed, "expires": l.ExpiresMS}, err)
}

// withLink lets a request in by its link, else by its token or cookie.
func (f *fileAPI) withLink(serve handler) echo.HandlerFunc {
	params := []string{"name", "link"}
	byToken, byLink := f.withCookie(serve, params...), f.steps((*call).readPath, readQuery(params), f.openLink, serve)
	return func(c echo.Context) error {
		if c.QueryParams().Has("link") {
			return byLink(c)
		}
		return byToken(c)
	}
}

func (f *fileAPI) openLink(c *call) error {
	ref, err := c.ref()
	var l link
	body, ok := f.files.Secret().Unseal(linkKind, f.files.Cluster+filePath(ref), c.query.Get("link"))
	if !ok || json.Unmarshal(body, &l) != nil || f.deps.Now().UnixMilli() >= l.ExpiresMS {
		return cmp.Or[error](err, chat.E("http", chat.Unauthenticated, "this download link has expired or is not valid for this file; request a new link", nil))
	}
	c.who = auth.Principal{User: l.User, Device: l.Device, Epoch: l.Epoch, Key: l.Key}
	if live := f.deps.Verifier.Live; live != nil {
		return live(c.who)
	}
	return nil
}

type usage struct {
	User  string `json:"user,omitempty"`
	Conv  string `json:"conv,omitempty"`
	Files int64  `json:"files"`
	Bytes int64  `json:"bytes"`
}

func (f *fileAPI) ownUsage(c *call) error {
	u, partial, err := f.files.Usage(c.ctx(), c.who.User)
	cfg := f.files.Config()
	return c.ok(struct {
		usage
		MaxBytes  int64 `json:"max_bytes,omitempty"`
		FileBytes int64 `json:"file_bytes"`
		KeepMS    int64 `json:"keep_ms,omitempty"`
		Partial   bool  `json:"partial,omitempty"`
	}{usage{Files: u.Files, Bytes: u.Bytes}, cfg.UserBytes, cfg.MaxBytes, cfg.Keep.Milliseconds(), partial}, err)
}

// largestMax is how many users and conversations an operator is told of.
const largestMax = 50

func (f *fileAPI) usage(c *call) error {
	if !c.who.Has(auth.RoleRead) {
		return chat.E("http", chat.Forbidden, "this request requires an administrator's token", nil)
	}
	u, partial, err := f.files.Usage(c.ctx(), "")
	users, convs := []usage{}, []usage{}
	for _, s := range reads.Largest(u.Users, largestMax) {
		users = append(users, usage{User: s.Of, Files: s.Files, Bytes: s.Bytes})
	}
	for _, s := range reads.Largest(u.Convs, largestMax) {
		convs = append(convs, usage{Conv: s.Of, Files: s.Files, Bytes: s.Bytes})
	}
	return c.ok(struct {
		usage
		Users   []usage `json:"users"`
		Convs   []usage `json:"conversations"`
		Partial bool    `json:"partial,omitempty"`
	}{usage{Files: u.Files, Bytes: u.Bytes}, users, convs, partial}, err)
}

// refuseWith answers invalid under a status that HTTP or tus prescribes for the case.
func refuseWith(c echo.Context, status int, detail string) error {
	p := wire.Problem{Status: status, Code: chat.Invalid, Detail: detail, RequestID: c.Response().Header().Get(echo.HeaderXRequestID)}
	return c.Blob(status, wire.ProblemContentType, wire.AppendProblem(nil, &p))
}

// interrupted returns a check that fails once the node begins to send its clients away. Transfers can be resumed, and would
// hold up its end.
func (s *Server) interrupted() func() error {
	begun := s.draining()
	select {
	case <-begun: // the client has come all the same
		begun = nil
	default:
	}
	return func() error {
		select {
		case <-begun:
			return session.RetryAfter(chat.ShuttingDn, "this node is draining; resume the transfer on another node", time.Millisecond)
		default:
			return nil
		}
	}
}

// sourceOf reads the header Chatnode-Copy.
func sourceOf(header string, user chat.UserID) (gateway.Ref, error) {
	conv, file, _ := strings.Cut(header, "/")
	id, err := chat.ParseClientID(file)
	return gateway.Ref{User: user, Conv: chat.ConvID(conv), ID: id},
		require(err == nil && chat.ValidConvID(conv), headerCopy+" must have the form CONVERSATION/FILE")
}
