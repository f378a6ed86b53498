package authz_test

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/service/authz"
)

func TestNewTokensRequireLevel4(t *testing.T) {
	for _, who := range []auth.Principal{{User: "backend", Roles: auth.RoleApp}, {User: "ann", Restricted: true, Scopes: auth.Read}} {
		if err := authz.CheckCaller(fsm.Level3, &who); err == nil || !strings.Contains(err.Error(), "chatnode upgrade") {
			t.Errorf("CheckCaller(level 3, %+v) = %v, want an error that says how to upgrade", who, err)
		}
		if err := authz.CheckCaller(fsm.Level4, &who); err != nil {
			t.Errorf("CheckCaller(level 4, %+v) = %v", who, err)
		}
	}
}
