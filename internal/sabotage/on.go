//go:build chaoscontrol

package sabotage

import "os"

// Built says whether this binary can be sabotaged.
const Built = true

var chosen = os.Getenv("CHATNODE_SABOTAGE")
