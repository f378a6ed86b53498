package account_test

import (
	"bytes"
	"image"
	"image/png"
	"strconv"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/wire/imports"
)

func pictureOfWidth(t *testing.T, width int) *imports.Picture {
	t.Helper()
	var b bytes.Buffer
	if err := png.Encode(&b, image.NewGray(image.Rect(0, 0, width, 1))); err != nil {
		t.Fatal(err)
	}
	return &imports.Picture{ID: strconv.Itoa(width), Image: b.Bytes()}
}

func TestImportedPicture(t *testing.T) {
	m, ctx := openMailing(t), t.Context()
	first, second, provided := pictureOfWidth(t, 1), pictureOfWidth(t, 2), pictureOfWidth(t, 3)
	has := func(want *imports.Picture) {
		t.Helper()
		if got, err := m.Picture(ctx, "lee"); err != nil || !bytes.Equal(got, want.Image) {
			t.Fatalf("the account does not have the picture %s: %v", want.ID, err)
		}
	}
	gives := func(p *imports.Picture, asOf int64, want imports.Outcome) {
		t.Helper()
		m.describes(imports.Account{Picture: p, AsOfMS: asOf}, false, imports.Changes{Picture: want})
	}
	gives(first, 5, imports.Updated)
	gives(first, 5, "")
	gives(second, 4, imports.Outdated)
	gives(pictureOfWidth(t, chat.PictureSideMax+1), 5, imports.Malformed)
	gives(&imports.Picture{ID: "svg", Image: []byte("<svg/>")}, 5, imports.Malformed)
	gives(&imports.Picture{Image: second.Image}, 5, imports.Malformed)
	m.describes(imports.Account{Name: "Lee"}, false, imports.Changes{Name: imports.Updated})
	has(first)
	m.describes(imports.Account{Name: "Lee B", Picture: second}, false, imports.Changes{Name: imports.Updated, Picture: imports.Updated})
	has(second)

	m.want(chat.OK, m.Provision(ctx, "lee", account.ExternalProfile{Picture: provided.Image}))
	gives(first, 6, imports.Kept)
	has(provided)
}
