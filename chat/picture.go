package chat

import (
	"crypto/sha256"
	"encoding/hex"
)

// Limits on the avatar image of a user or conversation.
const (
	PictureBytesMax = 128 << 10 // maximum file size
	PictureSideMax  = 1024      // maximum width and height, in pixels
)

// PictureVersionBytes is the length of the string that [PictureVersion] returns.
const PictureVersionBytes = 16

// PictureVersion returns a short content hash of an avatar image. The hash is part of the image's URL, so
// browsers can cache the image indefinitely.
func PictureVersion(picture []byte) string {
	sum := sha256.Sum256(picture)
	return hex.EncodeToString(sum[:PictureVersionBytes/2])
}

// PicturePath returns the URL path of a conversation's uploaded avatar, which is valid on every node. It returns
// "" if version is empty. The path is stored in entries, so its format must never change.
func PicturePath(conv ConvID, version string) string {
	if version == "" {
		return ""
	}
	return "/v1/conversations/" + string(conv) + "/picture?v=" + version
}
