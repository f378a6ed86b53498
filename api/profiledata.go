package api

import "github.com/chatnode/chatnode/chat"

// profileData is the custom data of a profile, in a request or a response.
type profileData struct {
	Data chat.Data `json:"data,omitempty"`
}

// setProfileData replaces only the custom data of the caller's profile.
func (s *Server) setProfileData(c *call, body profileData) error {
	if body.Data == "" {
		return invalid("the data field is required; send {} to remove the profile's custom data")
	}
	return c.ok(body, s.deps.Accounts.SetProfileData(c.ctx(), c.who.User, body.Data))
}
