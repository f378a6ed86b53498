//go:build !chaoscontrol

package sabotage

// Built says whether this binary can be sabotaged.
const Built = false

const chosen = ""
