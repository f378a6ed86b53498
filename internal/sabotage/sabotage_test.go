package sabotage

import "testing"

// TestProductIsWhole: a build without the tag breaks nothing, whatever the
// environment says.
func TestProductIsWhole(t *testing.T) {
	if Built {
		t.Skip("built to be sabotaged")
	}
	for _, what := range []string{"nofsync", "nodedup", "staleread", "noaccess", "noorder", "noban", "newfield", "feedskip", "nogate", "laterequest",
		"feedtoken", "markback", "miscount", "noblock", "twoaccounts", "deafsession", "byversion", "feedearly", "keepbody", "silentskip", "earlyactivate",
		"filtermiss"} {
		t.Setenv("CHATNODE_SABOTAGE", what)
		if NoFsync() || NoDedup() || StaleRead() || NoAccess() || NoOrder() || NoBan() || NoGate() || LateRequest() || NewField() || FeedSkip() || FeedToken() ||
			MarkBack() || NoBlock() || TwoAccounts() || DeafSession() || ByVersion() || FeedEarly() || KeepBody() || Miscount() || SilentSkip() || EarlyActivate() ||
			FilterMiss() {
			t.Errorf("%s is in force in a product build", what)
		}
	}
}
