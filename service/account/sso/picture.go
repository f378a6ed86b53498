package sso

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"image"
	_ "image/gif" // for image.Decode
	"image/jpeg"
	_ "image/png" // for image.Decode
	"io"
	"net/http"
	"net/url"
	"strings"

	"golang.org/x/image/draw"
	_ "golang.org/x/image/webp" // for image.Decode

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/sniff"
)

const (
	pictureBytesMax      = 4 << 20
	picturePixelsMax     = 4 << 20 // limits a decoded image to 32 MiB
	pictureSide          = 320     // the width and height of a resized image
	concurrentResizesMax = 4
)

// picture downloads the avatar that a provider references, and returns nil if the avatar is unavailable. The server must store a copy
// because the web client loads nothing from other hosts.
func (s *Service) picture(ctx context.Context, p *provider, u chat.UserID, address, accessToken string) []byte {
	if !strings.HasPrefix(address, "http") { // no avatar, or generated initials in a data URL
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, s.deps.PictureTimeout)
	defer cancel()
	b, err := fetch(ctx, pictureRoute{p, s.deps.Internet, accessToken}, address)
	if err == nil && b != nil {
		b, err = s.fit(ctx, b)
	}
	if err != nil {
		if failed, ok := errors.AsType[*url.Error](err); ok { // omit the URL, which may contain a secret
			err = failed.Err
		}
		s.deps.Log.InfoContext(ctx, "failed to import a user's avatar from the identity provider", "user", u, "reason", err)
		return nil
	}
	return b
}

// pictureRoute selects the transport for each request, including each redirect. The provider's own site is trusted by the operator and may
// be on any network. Any other URL may have been chosen by a user, and must therefore resolve to a public IP address.
type pictureRoute struct {
	p           *provider
	internet    http.RoundTripper
	accessToken string
}

// RoundTrip implements [http.RoundTripper].
func (route pictureRoute) RoundTrip(r *http.Request) (*http.Response, error) {
	own, withToken := route.p.client.Serves(r.Context(), r.URL)
	switch {
	case withToken:
		r = r.Clone(r.Context())
		r.Header.Set("Authorization", "Bearer "+route.accessToken)
	case !own && (r.URL.Scheme != "https" || r.URL.Port() != "" && r.URL.Port() != "443"):
		return nil, errors.New("the image URL must be on the identity provider's site or use https on port 443")
	case !own:
		return route.internet.RoundTrip(r)
	}
	return route.p.Transport.RoundTrip(r)
}

func fetch(ctx context.Context, route pictureRoute, address string) ([]byte, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, err
	}
	resp, err := (&http.Client{Transport: route}).Do(r)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	if resp.StatusCode == http.StatusNotFound { // Microsoft returns a URL even for users without an avatar
		return nil, nil
	}
	if resp.StatusCode != http.StatusOK {
		return nil, errors.New("cannot download the avatar: the image host responded with " + resp.Status)
	}
	b, err := io.ReadAll(io.LimitReader(resp.Body, pictureBytesMax+1))
	if err == nil && len(b) > pictureBytesMax {
		err = fmt.Errorf("cannot download the avatar: the image is larger than %d bytes", pictureBytesMax)
	}
	return b, err
}

// fit returns an image that is within the limits for uploaded avatars. A larger image is cropped to its central square and
// scaled down.
func (s *Service) fit(ctx context.Context, b []byte) ([]byte, error) {
	found := sniff.At(bytes.NewReader(b))
	switch {
	case !strings.HasPrefix(found.Type, "image/") || min(found.Width, found.Height) <= 0:
		return nil, errors.New("the file is not a JPEG, PNG, GIF or WebP image")
	case len(b) <= chat.PictureBytesMax && max(found.Width, found.Height) <= chat.PictureSideMax:
		return b, nil
	}
	// Check the dimensions that the image decoder reads, because they determine how much memory the decoder allocates.
	// For WebP it reports only the canvas, whereas package sniff also reads the size of the frame.
	if c, _, err := image.DecodeConfig(bytes.NewReader(b)); err != nil || max(c.Width, found.Width) > picturePixelsMax/max(c.Height, found.Height) {
		return nil, errors.Join(fmt.Errorf("the image is corrupt or has more than %d pixels", picturePixelsMax), err)
	}
	select {
	case s.decoding <- struct{}{}:
		defer func() { <-s.decoding }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	from, _, err := image.Decode(bytes.NewReader(b))
	if err != nil {
		return nil, err
	}
	size := from.Bounds().Size()
	side := min(size.X, size.Y)
	square := image.Rect(0, 0, side, side).Add(from.Bounds().Min).Add(image.Pt(size.X-side, size.Y-side).Div(2))
	to := image.NewRGBA(image.Rect(0, 0, pictureSide, pictureSide))
	draw.Draw(to, to.Bounds(), image.White, image.Point{}, draw.Src)
	draw.BiLinear.Scale(to, to.Bounds(), from, square, draw.Over, nil)
	var out bytes.Buffer
	err = jpeg.Encode(&out, to, &jpeg.Options{Quality: 80})
	if err == nil && out.Len() > chat.PictureBytesMax {
		err = errors.New("the image exceeds the size limit for avatars even after resizing")
	}
	return out.Bytes(), err
}
