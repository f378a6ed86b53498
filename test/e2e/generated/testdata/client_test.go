package generated

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
)

func bearer(token string) RequestEditorFn {
	return func(_ context.Context, r *http.Request) error {
		r.Header.Set("Authorization", "Bearer "+token)
		return nil
	}
}

// must panics instead of taking a *testing.T, so that it can wrap a call.
func must[R interface{ StatusCode() int }](response R, err error) R {
	if err != nil || response.StatusCode()/100 != 2 {
		panic(fmt.Sprintf("%v: %s", err, any(response)))
	}
	return response
}

func TestConversation(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	c, err := NewClientWithResponses(os.Getenv("NODE_URL"))
	if err != nil {
		t.Fatal(err)
	}
	app := bearer(os.Getenv("APP_TOKEN"))
	must(c.AdminEnableChangeStreamWithResponse(ctx, bearer(os.Getenv("ADMIN_TOKEN"))))
	cursor := must(c.ReadChangesWithResponse(ctx, ReadChangesJSONRequestBody{}, app)).JSON200.Cursor

	const password, content = "correct horse battery", "the menu"
	must(c.RegisterWithResponse(ctx, nil, Register{User: "ann", Password: password}))
	ann := bearer(must(c.LoginWithResponse(ctx, Login{User: "ann", Password: password})).JSON200.Token)
	if denied, err := c.ReadChangesWithResponse(ctx, ReadChangesJSONRequestBody{}); err != nil || denied.ApplicationproblemJSONDefault.Code != "unauthenticated" {
		t.Errorf("a request without a token: %+v, %v", denied, err)
	}

	must(c.CreateConversationWithResponse(ctx, &CreateConversationParams{IdempotencyKey: uuid.NewString()}, Create{Conv: new("tea"), Kind: "group"}, ann))
	upload := &UploadFileParams{IdempotencyKey: new(uuid.NewString())}
	file := must(c.UploadFileWithBodyWithResponse(ctx, "tea", upload, "application/octet-stream", strings.NewReader(content), ann)).JSON201.File
	sent := []string{"one", "two", "three", "four", "five ☕"}
	for i, text := range sent {
		message := Message{Text: &text}
		if i == 0 {
			message.Attachments = &[]Attachment{{File: &file, Name: "menu.txt"}}
		}
		ack := must(c.SendMessageWithResponse(ctx, "tea", &SendMessageParams{IdempotencyKey: uuid.NewString()}, message, ann)).JSON201
		if time.Since(time.UnixMilli(ack.Time)).Abs() > time.Hour {
			t.Errorf("the message has the time %d", ack.Time)
		}
	}
	if got := must(c.DownloadFileWithResponse(ctx, "tea", file, nil, ann)).Body; string(got) != content {
		t.Errorf("the file contains %q", got)
	}

	var history []string
	pages := 0
	for params, more := (ListEntriesParams{After: new(int64(1)), Limit: new(int64(2))}), true; more; pages++ {
		page := must(c.ListEntriesWithResponse(ctx, "tea", &params, ann)).JSON200
		for _, e := range page.Entries {
			history, params.After = append(history, *e.Text), &e.Seq
		}
		more = page.More != nil && *page.More
	}
	if !slices.Equal(history, sent) || pages != 3 {
		t.Errorf("the history is %q in %d pages", history, pages)
	}

	var changes []string
	for len(changes) < len(sent) {
		request := ReadChangesJSONRequestBody{Cursor: &cursor, Types: &[]ReadChangesJSONBodyTypes{"message"}, Wait: new("5s")}
		page := must(c.ReadChangesWithResponse(ctx, request, app)).JSON200
		for _, conversation := range page.Changes {
			for _, e := range conversation.Entries {
				changes = append(changes, *e.Text)
			}
		}
		cursor = page.Cursor
	}
	if !slices.Equal(changes, sent) {
		t.Errorf("the change stream has %q", changes)
	}
}
