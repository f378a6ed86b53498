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
	"github.com/chatnode/chatnode/internal/net/retryafter"
	"github.com/chatnode/chatnode/service/authz"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/service/files/gateway"
	"github.com/chatnode/chatnode/wire"
)

// Files contains the dependencies of the file routes.
type Files struct {
	*gateway.Service
	Cluster string
	Secret  func() *auth.HS256 // signs download links
}

// fileAPI serves the file routes.
type fileAPI struct {
	*Server
	files     *Files
	downloads chan struct{} // a separate limit for downloads, which are slow and must not starve other responses
	buffers   files.Pieces  // buffers for files that are fetched from other nodes
}

const downloadsLeast = 16

// stallWait is how long a file transfer may go without progress. There is no limit on the total duration of a
// transfer.
const stallWait = time.Minute

func newFileAPI(s *Server) *fileAPI {
	most := min(s.cfg.TransfersMax, max(s.deps.Places/4, downloadsLeast)) // each download needs a file descriptor in addition to its connection
	return &fileAPI{Server: s, files: s.deps.Files, downloads: make(chan struct{}, most)}
}

// head serves a HEAD request for a file. With the header Tus-Resumable, it asks for the status of an upload, which has its own rule.
func (f *fileAPI) head() echo.HandlerFunc {
	asUpload := func(c *call) error { c.rule = authz.UploadStatus; return c.authorize() }
	download, status := f.withLink(f.download), tus(f.steps(asUpload, (*call).readPath, readQuery(nil), (*call).confineGuest, f.status))
	return func(c echo.Context) error {
		if c.Request().Header.Get(headerTus) != "" {
			return status(c)
		}
		return download(c)
	}
}

// ref returns the file that the URL path identifies.
func (c *call) ref() (gateway.Ref, error) {
	id, err := chat.ParseClientID(c.name)
	return gateway.RefFor(&c.who, c.conv, id), require(err == nil && !id.IsZero(), "the file ID in the path must be a UUID")
}

const filesPath = "/v1/files/"

func filePath(ref gateway.Ref) string {
	return filesPath + url.PathEscape(string(ref.Conv)) + "/" + ref.ID.String()
}

// cookieName returns the name of the cookie that authenticates file downloads. It includes the cluster ID, because cookies are shared
// between ports of a host.
func (s *Server) cookieName() string { return "chatnode_files_" + s.deps.Files.Cluster }

// withCookie is like [Server.handle], but also accepts the token from the file cookie, because <img> and <video>
// elements cannot send headers. Use it only for GET and HEAD.
func (s *Server) withCookie(serve handler, params ...string) echo.HandlerFunc {
	next := s.handle(serve, params...)
	return func(c echo.Context) error {
		if bearer(c) == "" && s.deps.Files != nil {
			if cookie, err := c.Cookie(s.cookieName()); err == nil {
				c.Request().Header.Set(echo.HeaderAuthorization, "Bearer "+cookie.Value)
			}
		}
		return next(c)
	}
}

// cookieBytesMax is the size limit of browsers for a cookie's name and value.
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
	c.Response().Header().Set("Clear-Site-Data", `"cache"`) // the browser has cached the files that it displayed
	return f.cookie(c, "", -1)
}

const (
	linkKind = "cnf_"
	linkLife = time.Hour
)

// link is the signed content of the link query parameter. The signature also covers the file's path. A link identifies the
// session that requested it, and is revoked with that session.
type link struct {
	User      chat.UserID   `json:"u"`
	Device    chat.DeviceID `json:"d,omitempty"`
	Epoch     uint64        `json:"s,omitempty"`
	Key       bool          `json:"k,omitempty"`
	ExpiresMS int64         `json:"e"`
	Roles     auth.Roles    `json:"r,omitempty"` // only the application role
	Guest     bool          `json:"g,omitempty"`
	Confined  bool          `json:"c,omitempty"`
	Identity  chat.UserID   `json:"i,omitempty"` // ends the link with the token if the account is unlinked or moves
}

func (f *fileAPI) link(c *call) error {
	ref, _, err := f.find(c, false)
	if err != nil {
		return err
	}
	expires := f.deps.Clock.At(f.deps.Now()).Add(linkLife)
	l := link{ref.User, c.who.Device, c.who.Epoch, c.who.Key, expires.UnixMilli(), c.who.Roles & auth.RoleApp, c.who.Guest, c.who.Confined, c.who.Identity}
	body, err := json.Marshal(l)
	sealed := f.files.Secret().SignValue(linkKind, f.files.Cluster+filePath(ref), body)
	return c.ok(map[string]any{"url": filePath(ref) + "?link=" + sealed, "expires": l.ExpiresMS}, err)
}

// withLink authenticates a request by its signed link, or otherwise by its token or cookie.
func (f *fileAPI) withLink(serve handler) echo.HandlerFunc {
	params := []string{"name", "link"}
	byToken, byLink := f.withCookie(serve, params...), f.steps((*call).readPath, readQuery(params), f.openLink, (*call).confineGuest, serve)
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
	secret := f.files.Secret()
	body, ok := secret.VerifyValue(linkKind, f.files.Cluster+filePath(ref), c.query.Get("link"))
	if !ok || json.Unmarshal(body, &l) != nil || f.deps.Clock.At(f.deps.Now()).UnixMilli() >= l.ExpiresMS {
		return cmp.Or[error](err, chat.E("http", chat.Unauthenticated, "this download link has expired or is not valid for this file; request a new link", nil))
	}
	c.verified = f.deps.Now()
	creator := auth.Principal{
		User: l.User, Device: l.Device, Epoch: l.Epoch, Key: l.Key, Roles: l.Roles, Guest: l.Guest, Confined: l.Confined, Identity: l.Identity,
		Signer: secret.Fingerprint(),
	}
	c.who, err = f.deps.Verifier.Recheck(creator)
	return err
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

// largestMax is the number of users and conversations in the storage usage report.
const largestMax = 50

func (f *fileAPI) usage(c *call) error {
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

// refuseWith responds with the error code `invalid` and the given HTTP status. It is for cases in which HTTP or the tus upload protocol
// requires a specific status.
func refuseWith(c echo.Context, status int, detail string) error {
	p := wire.Problem{Status: status, Code: chat.Invalid, Detail: detail, RequestID: c.Response().Header().Get(echo.HeaderXRequestID)}
	return c.Blob(status, wire.ProblemContentType, wire.AppendProblem(nil, &p))
}

// interrupted returns a function that returns an error once a file transfer must stop, because the caller's credential was revoked or
// the node has started to drain. A transfer would delay the shutdown, and the client can resume it on another node.
func (c *call) interrupted() func() error {
	begun := c.s.draining()
	select {
	case <-begun: // serve a transfer that started after draining began
		begun = nil
	default:
	}
	return func() error {
		select {
		case <-begun:
			return retryafter.Error(chat.ShuttingDn, "this node is draining; resume the transfer on another node", time.Millisecond)
		default:
		}
		if err := c.reverify(); chat.CodeOf(err) == chat.Unauthenticated || chat.CodeOf(err) == chat.NotFound { // a transfer outlasts a leader change
			return err
		}
		return nil
	}
}

// sourceOf parses the Chatnode-Copy header.
func sourceOf(header string, who *auth.Principal) (gateway.Ref, error) {
	conv, file, _ := strings.Cut(header, "/")
	id, err := chat.ParseClientID(file)
	return gateway.RefFor(who, chat.ConvID(conv), id),
		require(err == nil && chat.ValidConvID(conv), headerCopy+" must have the form CONVERSATION/FILE")
}
