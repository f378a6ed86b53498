package cli

import (
	"runtime/debug"
	"testing"
)

func TestGitTagsDoNotMakeABuildARelease(t *testing.T) {
	const commit = "754bf89e0123456789abcdef0123456789abcdef"
	stamped := func(version, modified string) *debug.BuildInfo {
		return &debug.BuildInfo{
			Main:     debug.Module{Version: version},
			Settings: []debug.BuildSetting{{Key: "vcs.revision", Value: commit}, {Key: "vcs.modified", Value: modified}},
		}
	}
	for name, c := range map[string]struct {
		info           *debug.BuildInfo
		suffix, commit string
	}{
		"a tagged commit":      {stamped("v0.5.0", "false"), "+754bf89e0123", commit},
		"modified files":       {stamped("v0.5.0+dirty", "true"), "+754bf89e0123.dirty", commit},
		"a commit after a tag": {stamped("v0.5.1-0.20261230012714-754bf89e0123", "false"), "+754bf89e0123", commit},
		"go run or no git":     {&debug.BuildInfo{Main: debug.Module{Version: "(devel)"}}, "", "unknown"},
		"go install":           {&debug.BuildInfo{Main: debug.Module{Version: "v0.5.0"}}, "", "unknown"},
		"no build information": {nil, "", "unknown"},
	} {
		want := "v" + DevelopmentVersion + c.suffix
		if b := developmentBuild(c.info); b.Version != want || b.Commit != c.commit {
			t.Errorf("%s: version %s and commit %s, want %s and %s", name, b.Version, b.Commit, want, c.commit)
		}
	}
}

func TestBuildListsTheSettingsThatSelectCode(t *testing.T) {
	info := &debug.BuildInfo{Settings: []debug.BuildSetting{
		{Key: "-race", Value: "true"}, {Key: "-tags", Value: "a,b"}, {Key: "-trimpath", Value: "true"}, {Key: "CGO_ENABLED", Value: "1"},
	}}
	if got, want := developmentBuild(info).Configuration, "-race=true -tags=a,b CGO_ENABLED=1"; got != want {
		t.Errorf("the configuration is %q, want %q", got, want)
	}
}
