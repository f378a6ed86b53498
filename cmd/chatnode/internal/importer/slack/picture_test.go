package slack

import (
	"encoding/json"
	"testing"
)

func TestOnlyUploadedPicturesAreLinked(t *testing.T) {
	for profile, want := range map[string]string{
		`"is_custom_image":true,"image_original":"original","image_512":"cropped"`: "cropped",
		`"image_original":"original","image_192":"cropped"`:                        "cropped",
		`"image_original":"original"`:                                              "original",

		`"image_512":"default"`:                                                         "",
		`"is_custom_image":false,"image_original":"drawn"`:                              "",
		`"is_custom_image":true,"image_512":"https://secure.gravatar.com/avatar/0.jpg"`: "",
		`"image_original":"https://a.slack-edge.com/0/img/avatars/ava_0001.png"`:        "",
	} {
		var a account
		if err := json.Unmarshal([]byte(`{"profile":{`+profile+`}}`), &a); err != nil {
			t.Fatal(err)
		}
		if got := new(export).picture(&a); (got != nil) != (want != "") || got != nil && got.URL != want {
			t.Errorf("%s: got %+v, want %q", profile, got, want)
		}
	}
}
