package client_test

import (
	"reflect"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

func TestEveryPermissionIsDescribedAndCanBeChanged(t *testing.T) {
	if reflect.TypeFor[chat.Permissions]().NumField() != len(chat.PermissionFields) {
		t.Fatal("chat.PermissionFields needs one item for each field of chat.Permissions")
	}
	for i, f := range chat.PermissionFields {
		var want chat.Permissions
		reflect.ValueOf(&want).Elem().Field(i).SetString("admins")
		if want.Newest() != f || i > 0 && f.Level < chat.PermissionFields[i-1].Level {
			t.Errorf("%s is out of order in chat.PermissionFields", f.Name)
		}
		ch, _ := client.ChangesOf(&chat.Entry{Type: chat.Edit, Target: 1, Body: chat.Body{Text: `{"` + f.Name + `":"admins"}`}})
		if ch.Permissions() != want {
			t.Errorf("add %s to Changes and its method Permissions", f.Name)
		}
	}
}
