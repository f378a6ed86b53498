package admin

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/node/frontends"
	"github.com/chatnode/chatnode/service/webhooks"
)

type openAPIDocument struct {
	Components struct {
		Schemas map[string]struct{ Properties map[string]json.RawMessage }
	}
}

func loadOpenAPI(t *testing.T) (doc openAPIDocument) {
	t.Helper()
	if err := json.Unmarshal(api.OpenAPI(), &doc); err != nil {
		t.Fatal(err)
	}
	return doc
}

// TestOpenAPISchemasMatchTheTypes checks that the handwritten schemas have the same fields as the Go types.
func TestOpenAPISchemasMatchTheTypes(t *testing.T) {
	schemas := loadOpenAPI(t).Components.Schemas
	for name, value := range map[string]any{
		"AdminStatus": ClusterReport{}, "AdminUpgrade": Upgrade{}, "AdminNode": NodeReport{}, "AdminGroup": GroupReport{},
		"AdminReplica": ReplicaReport{}, "AdminSlots": SlotsReport{}, "AdminMove": MoveReport{}, "AdminHotSlot": HotSlot{},
		"AdminFrontend": frontends.Frontend{}, "AdminSeries": Series{}, "AdminEvent": Event{}, "AdminAuditRecord": meta.Record{},
		"AdminConversation": ConversationReport{}, "AdminGroupsChange": GroupsAnswer{}, "AdminJoinToken": meta.Token{},
		"AdminSCIMGroup": SCIMGroup{}, "AdminSCIMMapping": SCIMMapping{}, "AdminSurvives": Survives{},
		"AdminCertificates": Certificates{}, "AdminUser": UserAnswer{}, "AdminSession": SessionAnswer{},
		"AdminChangeStream": ChangeStreamState{}, "AdminWebhook": webhooks.Status{}, "AdminWebhookChange": WebhookResponse{},
	} {
		var want []string
		for _, field := range reflect.VisibleFields(reflect.TypeOf(value)) {
			if key, _, _ := strings.Cut(field.Tag.Get("json"), ","); key != "" && key != "-" {
				want = append(want, key)
			}
		}
		slices.Sort(want)
		if got := slices.Sorted(maps.Keys(schemas[name].Properties)); !slices.Equal(got, want) {
			t.Errorf("schema %s has the fields %v, want %v", name, got, want)
		}
	}
}
