package api

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/content/geotag"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/shard/router"
)

// invitationRequest carries the invitation code in the body, because proxies log URLs.
type invitationRequest struct {
	Join string `json:"join"`
}

// inviter describes the creator of an invitation. The rest of the profile is shown only to authenticated users.
type inviter struct {
	User    chat.UserID `json:"user"`
	Name    string      `json:"name,omitempty"`
	Picture []byte      `json:"picture,omitempty"`
}

// offer is the description of an invitation that anyone with its code can see.
type offer struct {
	Conv chat.ConvID `json:"conv"`
	// State is "open", "full" or "ended". An ended invitation may have been revoked, so only its inviter is shown.
	State string   `json:"state"`
	By    *inviter `json:"by,omitempty"`

	Kind      string `json:"kind,omitempty"`
	Title     string `json:"title,omitempty"`
	Topic     string `json:"topic,omitempty"`
	Picture   []byte `json:"picture,omitempty"` // inlined because the avatar route requires authentication
	Members   int    `json:"member_count,omitempty"`
	Policy    string `json:"policy,omitempty"`
	Role      string `json:"role,omitempty"`
	Registers bool   `json:"registers,omitempty"`
	Guest     bool   `json:"guest,omitempty"`
}

// invitation describes an invitation: its creator and its conversation.
func (s *Server) invitation(c *call, body invitationRequest) error {
	link, err := account.ParseLink(body.Join)
	if err != nil {
		return err
	}
	return c.ok(timed(c, func(ctx context.Context) (offer, error) { return s.offerOf(ctx, link, c.network()) }))
}

func (s *Server) offerOf(ctx context.Context, link account.Link, address string) (offer, error) {
	o, err := s.deps.Accounts.Offer(ctx, link, address)
	if err != nil {
		return offer{}, err
	}
	shown := offer{Conv: link.Conv, State: "ended"}
	if !o.Ended {
		shown = offer{
			Conv: link.Conv, State: "open", Kind: o.Kind.String(), Title: o.Title, Topic: o.Topic, Members: o.Members,
			Policy: o.Policy.String(), Role: o.Role.String(), Registers: o.Registers, Guest: o.Guest,
		}
		if o.Full {
			shown.State = "full"
		}
	}
	if !o.ByManages { // omit an inviter who can no longer create invitations
		return shown, nil
	}
	stored, err := s.deps.Accounts.Profile(ctx, o.By)
	if err != nil {
		return offer{}, err
	}
	by, err := personOf(o.By, stored)
	shown.By = &inviter{User: by.User, Name: by.Name}
	if !o.Ended { // errors are ignored, because the avatars are optional
		shown.Picture, _ = router.Ask(ctx, s.deps.Backend, reads.PictureQuery{Conv: link.Conv, All: true})
		shown.By.Picture, _ = s.deps.Accounts.Picture(ctx, o.By)
		shown.Picture, shown.By.Picture = geotag.Stripped(shown.Picture), geotag.Stripped(shown.By.Picture)
	}
	return shown, err
}
