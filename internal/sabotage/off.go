//go:build !chaoscontrol

package sabotage

// Built reports whether this binary was built with the switches that inject deliberate bugs for tests.
const Built = false

const chosen = ""
