//go:build chaoscontrol

package sabotage

import "os"

// Built reports whether this binary was built with the switches that inject deliberate bugs for tests.
const Built = true

var chosen = os.Getenv("CHATNODE_SABOTAGE")
