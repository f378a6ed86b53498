// Package admin tests user administration and SCIM groups on a cluster of real processes.
package admin
