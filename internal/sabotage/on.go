//go:build chaoscontrol

package sabotage

import "os"

// Built reports whether this binary was built with the sabotage switches.
const Built = true

var chosen = os.Getenv("CHATNODE_SABOTAGE")
