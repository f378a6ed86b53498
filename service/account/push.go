package account

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/push"
)

// SetPushTarget stores a device's push subscription or webhook, or deletes it if t is nil. The subscription is revoked together with the
// caller's credential. It replaces any other user's subscription to the same endpoint, unless both are shared.
func (s *SignIn) SetPushTarget(ctx context.Context, who auth.Principal, device chat.DeviceID, t *push.Target) error {
	before, owner, err := s.targets(ctx, who.User)
	if err != nil {
		return err
	}
	c := user.SetTarget{User: who.User, Device: device}
	if t != nil {
		if c.Target, err = t.EncodeFor(who); err != nil {
			return chat.E("push", chat.Internal, "", err)
		}
	}
	var deleted []user.Target
	for _, old := range before {
		revoked := push.Revoked(old, &owner)
		if revoked { // it would count against the user's limit
			if err := s.removeTarget(ctx, who.User, old); err != nil {
				return err
			}
		}
		if (revoked || old.Device == device) && s.endpointHandle(old.JSON) != s.endpointHandle(c.Target) {
			deleted = append(deleted, old)
		}
	}
	if _, err := s.do(ctx, "push", string(who.User), c); err != nil {
		return err
	}
	defer s.releaseEndpoints(ctx, who.User, deleted)
	// Finish even if the client disconnects, because the device now receives the notifications of both users.
	settling, cancel := context.WithTimeout(context.WithoutCancel(ctx), proposeWait)
	defer cancel()
	return s.settleEndpoint(settling, endpointUse{who.User, s.endpointHandle(c.Target)}, true)
}

// PushTarget returns a device's push subscription or webhook, or nil if it has none or if it has been revoked.
func (s *SignIn) PushTarget(ctx context.Context, u chat.UserID, device chat.DeviceID) (*push.Target, error) {
	all, owner, err := s.targets(ctx, u)
	for _, one := range all {
		if err == nil && one.Device == device && !push.Revoked(one, &owner) {
			t, err := push.Parse(one.JSON)
			return &t, err
		}
	}
	return nil, err
}

// targets reads a user's push subscriptions and webhooks. It reads the account afterwards, so that the account includes their creators.
func (s *SignIn) targets(ctx context.Context, u chat.UserID) (all []user.Target, owner user.Known, err error) {
	if all, err = ask(ctx, s.backend, user.TargetsQuery{User: u}); len(all) > 0 && err == nil {
		owner, err = s.account(ctx, u)
	}
	return all, owner, err
}

// removeUnattributedTargets deletes the push subscriptions and webhooks that a device's session or API key may have registered before
// creators were recorded.
func (s *SignIn) removeUnattributedTargets(ctx context.Context, u chat.UserID, device chat.DeviceID) error {
	all, owner, err := s.targets(ctx, u)
	for _, t := range all {
		if err == nil && slices.ContainsFunc(push.PossibleCreators(t, &owner), func(one user.Session) bool { return one.Device == device }) {
			err = s.removeTarget(ctx, u, t)
		}
	}
	return err
}

// removeTarget deletes a push subscription or webhook, unless it has been replaced.
func (s backend) removeTarget(ctx context.Context, u chat.UserID, t user.Target) error {
	_, err := s.do(ctx, "push", string(u), user.SetTarget{User: u, Device: t.Device, Was: t.JSON})
	return err
}
