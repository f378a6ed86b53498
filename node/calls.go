package node

import (
	"net/http"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/service/authz"
	"github.com/chatnode/chatnode/service/calls"
	"github.com/chatnode/chatnode/service/session"
)

// Calls configures voice and video calls.
type Calls = calls.Config

// startCalls starts the service behind the routes of calls. Call it before the client port starts: the service then stops after the
// clients have moved to other servers, which take over their calls.
func (n *base) startCalls(deps *session.Deps) (err error) {
	n.calls, err = calls.New(n.cfg.Calls, calls.Deps{
		Backend: deps.Backend, Sender: deps.Sender, Self: rows.CallHost{Node: string(n.self), URL: n.addrs.ClientURL()},
		Network: n.how.Machine.Network, Logger: n.log, Secret: n.secrets.Signer, Verify: n.verifier.Verify, Subscriptions: deps.Subscriptions,
	})
	if err != nil {
		return err
	}
	n.metrics.RegisterCalls(n.calls.Stats)
	if !n.cfg.Calls.Enabled() {
		return nil
	}
	n.run("calls", n.calls.Close)
	// Always is set because a host that has no room for more clients must not lose its calls.
	n.routes = append(n.routes, api.Route{
		Methods: []string{http.MethodPost}, Path: calls.ForwardPath, Rule: authz.Anyone, Handler: http.HandlerFunc(n.calls.ServeForwarded), Always: true,
	})
	return nil
}
