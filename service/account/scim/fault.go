package scim

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// The scimType values of errors (RFC 7644, section 3.12).
const (
	invalidFilter = "invalidFilter"
	invalidPath   = "invalidPath"
	invalidSyntax = "invalidSyntax"
	invalidValue  = "invalidValue"
	noTarget      = "noTarget"
	uniqueness    = "uniqueness"
)

// fault is a SCIM error response.
type fault struct {
	status int
	kind   string
	detail string
}

func (f *fault) Error() string { return f.detail }

func invalid(kind, format string, args ...any) error {
	return &fault{http.StatusBadRequest, kind, fmt.Sprintf(format, args...)}
}

func refuse(status int, format string, args ...any) error {
	return &fault{status: status, detail: fmt.Sprintf(format, args...)}
}

// faultOf converts any error to a SCIM error. Providers retry after the statuses 429 and 503.
func faultOf(err error) *fault {
	if f, ok := errors.AsType[*fault](err); ok {
		return f
	}
	switch code, msg, _ := wire.Explain(err); code {
	case chat.Exists:
		return &fault{http.StatusConflict, uniqueness, msg}
	case chat.NotFound:
		return &fault{status: http.StatusNotFound, detail: "no user has this ID"}
	case chat.Invalid, chat.TooLarge:
		return &fault{http.StatusBadRequest, invalidValue, msg}
	case chat.Busy, chat.Conflict:
		return &fault{status: http.StatusTooManyRequests, detail: msg}
	case chat.Internal, chat.Corrupt:
		return &fault{status: http.StatusInternalServerError, detail: msg}
	default:
		return &fault{status: http.StatusServiceUnavailable, detail: msg}
	}
}

func (f *fault) body() object {
	body := object{"schemas": []string{"urn:ietf:params:scim:api:messages:2.0:Error"}, "status": strconv.Itoa(f.status), "detail": f.detail}
	if f.kind != "" {
		body["scimType"] = f.kind
	}
	return body
}
