package auth_test

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
)

// TestTokensOfIssuers: identity providers and libraries put in what they like. It gives no
// rights here, and does no harm.
func TestTokensOfIssuers(t *testing.T) {
	const rest = `"sub":"ann","exp":1760000100`
	for name, tt := range map[string]struct {
		header, payload string
		admin           bool
	}{
		"scope of this service":     {hs256, `{` + rest + `,"scope":"admin"}`, true},
		"scope of another":          {hs256, `{` + rest + `,"scope":"root"}`, false},
		"several scopes":            {hs256, `{` + rest + `,"scope":"openid admin profile"}`, false},
		"a list of scopes":          {hs256, `{` + rest + `,"scope":["admin"]}`, false},
		"scope an object":           {hs256, `{` + rest + `,"scope":{"admin":true}}`, false},
		"scope null":                {hs256, `{` + rest + `,"scope":null}`, false},
		"scp":                       {hs256, `{` + rest + `,"scp":["admin"],"scopes":"admin","roles":["admin"]}`, false},
		"scope in capitals":         {hs256, `{` + rest + `,"Scope":"admin","SCOPE":"admin"}`, false},
		"aud text":                  {hs256, `{` + rest + `,"aud":"chatnode"}`, false},
		"aud a list":                {hs256, `{` + rest + `,"aud":["https://api.example.org","chatnode"]}`, false},
		"dates as floats":           {hs256, `{"sub":"ann","exp":1.7600001e9,"iat":1759999999.123456,"nbf":1759999999.5}`, false},
		"dates as text":             {hs256, `{"sub":"ann","exp":"1760000100","iat":"1759999999"}`, false},
		"dates null":                {hs256, `{` + rest + `,"nbf":null,"iat":null}`, false},
		"claims of other forms":     {hs256, `{` + rest + `,"iss":{"a":1},"jti":7,"azp":null,"groups":[1,[2]],"Sub":"bob","dev":null}`, false},
		"no type":                   {`{"alg":"HS256"}`, `{` + rest + `}`, false},
		"type in lower case":        {`{"typ":"jwt","alg":"HS256","kid":"1"}`, `{` + rest + `}`, false},
		"type of access tokens":     {`{"typ":"at+jwt","alg":"HS256","cty":"x"}`, `{` + rest + `}`, false},
		"long":                      {hs256, `{` + rest + `,"groups":"` + strings.Repeat("x", 5000) + `"}`, false},
		"line breaks in the claims": {hs256, "{\r\n " + rest + "\r\n}", false},
	} {
		t.Run(name, func(t *testing.T) {
			audience := ""
			if strings.HasPrefix(name, "aud") {
				audience = "chatnode"
			}
			v, _ := verifier(t, audience)
			p, err := v.Verify(signed(tt.header, tt.payload, secret))
			if err != nil || p.User != "ann" || p.Device != "" || p.Admin != tt.admin || p.Expires.Unix() != 1760000100 {
				t.Errorf("Verify = %+v, %v; want ann, admin %v", p, err, tt.admin)
			}
		})
	}
}

// TestSecretAsItWasSaved: whoever has the same secret agrees, whatever has saved the file
// on either side. A program that signs with the bytes of a file agrees with who has that file.
func TestSecretAsItWasSaved(t *testing.T) {
	const word = "correct horse battery staple 1234"
	wide := "\xff\xfe"
	for _, r := range word + "\r\n" {
		wide += string([]byte{byte(r), 0})
	}
	files := map[string]string{
		"plain": word, "line end": word + "\r\n", "mark": "\ufeff" + word + "\r\n", "UTF-16": wide, "invisible": word + "\u200b",
		"no-break spaces": strings.ReplaceAll(word, " ", "\u00a0"),
	}
	payload := `{"sub":"ann","exp":1760000100}`
	for name, file := range files {
		s, err := auth.NewHS256([]byte(file), "")
		if err != nil {
			t.Fatal(err)
		}
		v := auth.NewVerifier(s, func() time.Time { return at }, nil)
		signers := map[string]string{"the bytes": file, "the bytes without white space": strings.TrimSpace(file)}
		for other, file := range files {
			signers["the file "+other] = string(auth.Key([]byte(file)))
		}
		for signer, key := range signers {
			if _, err := v.Verify(signed(hs256, payload, []byte(key))); err != nil {
				t.Errorf("%s: a token signed with %s: %v", name, signer, err)
			}
		}
		if _, err := v.Verify(signed(hs256, payload, []byte("another secret of 32 bytes, plain"))); err == nil {
			t.Errorf("%s: a token of another secret holds", name)
		}
	}
	// What nodes of the first version have, who know nothing of marks.
	for _, name := range []string{"plain", "line end", "mark", "UTF-16"} {
		if got, want := string(auth.Key([]byte(files[name]))), strings.TrimSpace(files[name]); got != want {
			t.Errorf("%s: Key = %q, want %q", name, got, want)
		}
	}
	binary := "\xff\xfe\x01\x02\x03\x04\x05\x06\x07\x08\x09\xd8\xd8\xd8\xd8\xd8"
	if got := string(auth.Key([]byte(binary + "\n"))); got != binary {
		t.Errorf("of random bytes: Key = %q", got)
	}
	for _, short := range []string{"12345678", "", "\ufeff12345678"} {
		if got := auth.Key([]byte(short)); got != nil {
			t.Errorf("Key(%q) = %q, want none", short, got)
		}
	}
}

func TestNewSecretEndsOldTokens(t *testing.T) {
	v, _ := verifier(t, "")
	old, newer := signed(hs256, `{"sub":"ann","exp":1760000100}`, secret), []byte("a newer secret of more than 32 bytes")
	if _, err := v.Verify(old); err != nil {
		t.Fatal(err)
	}
	s, err := auth.NewHS256(newer, "")
	if err != nil {
		t.Fatal(err)
	}
	v.Use(s)
	if _, err := v.Verify(old); chat.CodeOf(err) != chat.Unauthenticated {
		t.Errorf("a token of the old secret: %v, want unauthenticated", err)
	}
	if _, err := v.Verify(signed(hs256, `{"sub":"ann","exp":1760000100}`, newer)); err != nil {
		t.Errorf("a token of the new secret: %v", err)
	}
}

// TestWhyTokensAreRefused is in the log, in few lines and without a token.
func TestWhyTokensAreRefused(t *testing.T) {
	var out bytes.Buffer
	s, err := auth.NewHS256(secret, "")
	if err != nil {
		t.Fatal(err)
	}
	v := auth.NewVerifier(s, func() time.Time { return at }, slog.New(slog.NewTextHandler(&out, nil)))
	ended := signed(hs256, `{"sub":"ann","exp":1}`, secret)
	for range 1000 {
		_, _ = v.Verify(ended)
		_, _ = v.Verify("")
	}
	if got := out.String(); !strings.Contains(got, "expired") || strings.Contains(got, ended[:20]) || strings.Count(got, "\n") > 10 {
		t.Errorf("the log says:\n%s", got)
	}
	out.Reset()
	v = auth.NewVerifier(s, func() time.Time { return at }, slog.New(slog.NewTextHandler(&out, nil)))
	for i := range 1000 {
		if _, err := v.Verify(signed(hs256, fmt.Sprintf(`{"sub":"ann%d","exp":1760000100,"aud":"mail"}`, i), secret)); err == nil {
			t.Fatal("a token for another audience was accepted")
		}
	}
	if got := out.String(); !strings.Contains(got, "auth.audience") || strings.Count(got, "\n") > 10 {
		t.Errorf("the log says:\n%s", got)
	}
}
