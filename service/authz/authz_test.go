package authz

import (
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/wire"
)

func TestEveryFrameHasARule(t *testing.T) {
	for frame := wire.Hello; frame != wire.Unknown; frame++ {
		if Frame(frame).kind == nobody {
			t.Errorf("the frame %s is not classified: list it in frames.go", frame)
		}
	}
}

func TestMissingRuleAcceptsNobody(t *testing.T) {
	rule := Rule{}.ForMethod("GET")
	if rule.Classified() || rule.Public() || rule.Check(&auth.Principal{User: "ann", Admin: true, Roles: auth.RoleApp}) == nil {
		t.Error("a route without a rule accepts a caller")
	}
}

func TestOperatorsNeedThePermissionOfTheMethod(t *testing.T) {
	for method, needs := range map[string]auth.Scopes{"GET": auth.Read, "HEAD": auth.Read, "POST": auth.Manage, "PUT": auth.Manage, "DELETE": auth.Manage} {
		for _, has := range []auth.Scopes{auth.Read, auth.Manage} {
			err := Role(auth.RoleRead).ForMethod(method).Check(&auth.Principal{User: "op", Admin: true, Restricted: true, Scopes: has})
			if (err == nil) != (has == needs) {
				t.Errorf("%s with the permission %v: %v", method, has.Names(), err)
			}
		}
	}
}
