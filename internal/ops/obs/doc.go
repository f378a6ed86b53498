// Package obs creates the structured logger and the Prometheus metrics registry. The program creates each once and passes
// it to its components. No package uses a global logger or registry.
package obs
