package admin

import (
	"testing"

	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/service/backup"
)

// TestRestoreKeepsSecretsOffTheNetwork gives the check each kind of address. It opens no connection.
func TestRestoreKeepsSecretsOffTheNetwork(t *testing.T) {
	t.Parallel()
	key := &rebuild.Spec{Identities: make(backup.Identities, 1)}
	for _, tt := range []struct {
		base    string
		spec    *rebuild.Spec
		allowed bool
	}{
		{"http://192.0.2.77:7400", key, false},
		{"http://192.0.2.77:7400", &rebuild.Spec{Env: map[string]string{"AWS_SECRET_ACCESS_KEY": "secret"}}, false},
		{"http://192.0.2.77:7400", &rebuild.Spec{Env: map[string]string{"AWS_PROFILE": "backups"}}, true},
		{"https://192.0.2.77:7400", key, true},
		{"http://127.0.0.1:7400", key, true},
		{"http://[::1]:7400", key, true},
	} {
		if err := checkSecretsStayPrivate(t.Context(), tt.base, tt.spec); (err == nil) != tt.allowed {
			t.Errorf("%s with %+v: %v", tt.base, tt.spec, err)
		}
	}
}
