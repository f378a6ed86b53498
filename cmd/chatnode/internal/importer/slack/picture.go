package slack

import (
	"cmp"
	"path"
	"regexp"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
)

// images has the links in a profile. Slack fills in the scaled ones for everyone, if necessary with a default image.
type images struct {
	Custom   *bool  `json:"is_custom_image"` // older exports lack it
	Original string `json:"image_original"`  // set only for an upload, and not cropped
	Large    string `json:"image_512"`
	Small    string `json:"image_192"`
}

// defaultImage matches the links of Gravatar, and of the images that Slack itself provides.
var defaultImage = regexp.MustCompile(`^https?://(?:(?:[\w-]+\.)?gravatar\.com|a\.slack-edge\.com)/`)

// picture returns the profile picture of an account, or nil if its user has not uploaded one.
func (x *export) picture(a *account) *source.File {
	p := a.Profile.images
	uploaded := p.Original != ""
	if p.Custom != nil {
		uploaded = *p.Custom
	}
	link := cmp.Or(p.Large, p.Small, p.Original)
	if !uploaded || defaultImage.MatchString(link) {
		return nil
	}
	return &source.File{Content: x.avatars[a.ID+"/"+path.Base(p.Original)], URL: link}
}
