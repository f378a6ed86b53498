package account

import (
	"bytes"
	"context"
	"encoding/json"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/content/geotag"
	"github.com/chatnode/chatnode/internal/content/sniff"
	"github.com/chatnode/chatnode/wire/imports"
)

// picture adds a picture to the update, unless the user or an identity provider has set or removed one since the last import.
func (u *exportUpdate) picture(p *imports.Picture) imports.Outcome {
	id, last := u.next.User, u.was.Exported
	switch {
	case p == nil || p.ID != "" && p.ID == last.PictureID:
		return ""
	case u.outdated:
		return imports.Outdated
	case profileAvatar(u.was.Profile) != avatarPath(id, last.PictureVersion):
		return imports.Kept
	case p.ID == "" || len(p.ID) > imports.SourceBytesMax:
		return imports.Malformed
	case u.DryRun && len(p.Image) == 0:
		return imports.Updated
	case !validAvatar(p.Image):
		return imports.Malformed
	}
	picture := geotag.Stripped(p.Image)
	profile, version := u.was.Profile, chat.PictureVersion(picture)
	if u.next.Profile != nil { // it has a new name
		profile = u.next.Profile
	}
	if profile = withField(profile, "avatar", avatarPath(id, version)); len(profile) > user.ProfileBytesMax {
		return imports.Kept
	}
	u.next.Profile, u.next.ProfileWas, u.next.Picture = profile, u.was.Profile, picture
	u.next.Exported.PictureID, u.next.Exported.PictureVersion = p.ID, version
	return imports.Updated
}

func validAvatar(image []byte) bool {
	found := sniff.At(bytes.NewReader(image))
	isImage := strings.HasPrefix(found.Type, "image/") && found.Width > 0
	return isImage && len(image) <= chat.PictureBytesMax && max(found.Width, found.Height) <= chat.PictureSideMax
}

func profileAvatar(stored []byte) string {
	var profile struct {
		Avatar string `json:"avatar"`
	}
	_ = json.Unmarshal(stored, &profile) // a missing profile has no avatar
	return profile.Avatar
}

// hasImportedAvatar reports whether the avatar in a user's profile is the one that an import has set.
func (s *Provisioning) hasImportedAvatar(ctx context.Context, u chat.UserID, avatar string) (bool, error) {
	if avatar == "" {
		return false, nil
	}
	i, err := s.directory.Imported(ctx, u)
	return avatar == avatarPath(u, i.Exported.PictureVersion), err
}
