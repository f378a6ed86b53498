//go:build !chaoscontrol

package sabotage

// Built reports whether this binary was built with the sabotage switches.
const Built = false

const chosen = ""
