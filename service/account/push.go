package account

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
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
		if c.Target, err = s.encodeTarget(who, t); err != nil {
			return chat.E("push", chat.Internal, "", err)
		}
	}
	isNew := t != nil && !slices.ContainsFunc(before, func(old user.Target) bool { return old.Device == device })
	needsRoom := isNew && len(before) >= user.TargetsMax
	var deleted []user.Target
	for _, old := range before {
		sub, _ := s.openTarget(who.User, old) // one that cannot be decoded is only replaced
		useless := push.Revoked(old, &owner) || needsRoom && sub.State != push.Active
		switch {
		case useless: // it would count against the user's limit
			err = s.removeTarget(ctx, who.User, old)
		case old.Device == device && t != nil:
			err = s.renewTarget(ctx, who, &sub, t, old.Amend(who.User, c.Target))
		}
		if err != nil {
			return err
		}
		if (useless || old.Device == device) && s.endpointHandle(old.JSON) != s.endpointHandle(c.Target) {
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

func (s backend) encodeTarget(who auth.Principal, t *push.Target) ([]byte, error) {
	if s.deps.Store.Level() < fsm.Level10 {
		return t.EncodeFor(who)
	}
	return t.SealFor(who, s.deps.Secret(), s.clusterNow())
}

func (s backend) openTarget(u chat.UserID, row user.Target) (push.Subscription, error) {
	return push.Open(u, row, s.deps.Secret(), s.clusterNow())
}

// renewTarget stores a repeated registration as an amendment. As a new subscription, it would lose its pending notifications.
func (s backend) renewTarget(ctx context.Context, who auth.Principal, old *push.Subscription, t *push.Target, c user.AmendTarget) (err error) {
	if s.deps.Store.Level() >= fsm.Level10 && old.Repeats(t, who) && !old.IsStoredAs(c.Target) {
		c.Erase = t.Kind == push.Hook
		_, err = s.do(ctx, "push", string(who.User), c)
	}
	return err
}

// ActivePushTarget returns a device's push subscription or webhook, or nil if the device must register again to receive anything. It also
// renews the subscription, because a browser that finds it does not register again.
func (s *SignIn) ActivePushTarget(ctx context.Context, u chat.UserID, device chat.DeviceID) (*push.Target, error) {
	sub, err := s.subscription(ctx, u, device)
	if sub == nil || sub.State != push.Active {
		return nil, err
	}
	if c, needed := sub.Renewal(s.deps.Secret(), s.clusterNow()); needed {
		if _, err := s.do(ctx, "push", string(u), c); err != nil { // a full disk must not fail a read
			s.deps.Log.Debug("failed to renew a push subscription", "user", u, "device", device, "err", err)
		}
	}
	return &sub.Target, nil
}

// PushTarget returns a device's push subscription or webhook, or nil if it has none or if it has been revoked.
func (s *SignIn) PushTarget(ctx context.Context, u chat.UserID, device chat.DeviceID) (*push.Target, error) {
	sub, err := s.subscription(ctx, u, device)
	if sub == nil {
		return nil, err
	}
	return &sub.Target, nil
}

func (s *SignIn) subscription(ctx context.Context, u chat.UserID, device chat.DeviceID) (*push.Subscription, error) {
	all, err := s.Subscriptions(ctx, u)
	if at := slices.IndexFunc(all, func(sub push.Subscription) bool { return sub.Device == device }); at >= 0 {
		return &all[at], nil
	}
	return nil, err
}

// Subscriptions returns a user's push subscriptions and webhooks that have not been revoked.
func (s *SignIn) Subscriptions(ctx context.Context, u chat.UserID) (all []push.Subscription, err error) {
	rows, owner, err := s.targets(ctx, u)
	if err != nil {
		return nil, err
	}
	for _, row := range rows {
		if sub, openErr := s.openTarget(u, row); openErr != nil {
			err = openErr
		} else if !push.Revoked(row, &owner) {
			all = append(all, sub)
		}
	}
	return all, err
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
