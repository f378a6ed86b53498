package cli

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"
)

// DevelopmentVersion is the version of the source tree: the next release, marked as unfinished. The npm packages have the same version.
const DevelopmentVersion = "0.10.0-devel"

// Build describes this binary. The Go toolchain records the values from version control.
type Build struct {
	Version  string `json:"version"`
	Commit   string `json:"commit"`
	Modified bool   `json:"modified"`
	Go       string `json:"go"`
	Platform string `json:"platform"`

	// Configuration lists the build settings that select different code. Releases have only CGO_ENABLED=0.
	Configuration string `json:"configuration"`
}

// scripts/dist.sh sets these with linker flags. It also builds earlier releases, so they must keep their names and their package.
var releaseVersion, releaseCommit string

// CurrentBuild describes the running binary.
func CurrentBuild() Build {
	info, _ := debug.ReadBuildInfo()
	b := developmentBuild(info)
	if releaseVersion != "" {
		b.Version, b.Commit = releaseVersion, releaseCommit
	}
	return b
}

// developmentBuild ignores info.Main.Version, which Go derives from git tags: it names a release for any build of a tagged commit, even
// with modified files. The version includes the commit, so that the cluster's status shows nodes that run different builds.
func developmentBuild(info *debug.BuildInfo) Build {
	b := Build{Version: "v" + DevelopmentVersion, Commit: "unknown", Go: runtime.Version(), Platform: runtime.GOOS + "/" + runtime.GOARCH}
	if info == nil {
		return b
	}
	var configuration []string
	for _, s := range info.Settings {
		switch s.Key {
		case "CGO_ENABLED", "-race", "-tags":
			configuration = append(configuration, s.Key+"="+s.Value)
		case "vcs.revision":
			b.Commit = s.Value
			b.Version += fmt.Sprintf("+%.12s", s.Value)
		case "vcs.modified":
			b.Modified = s.Value == "true"
		}
	}
	b.Configuration = strings.Join(configuration, " ")
	if b.Modified {
		b.Version += ".dirty"
	}
	return b
}
