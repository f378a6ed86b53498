package auth

import "strings"

// AnyTenant is the placeholder for the tenant ID in the issuer name of Microsoft's multi-tenant endpoints.
const AnyTenant = "{tenantid}"

// TenantPattern returns the issuer name that the discovery document of a Microsoft multi-tenant endpoint contains. ok is false
// for all other issuers.
func TenantPattern(issuer string) (pattern string, ok bool) {
	for _, end := range []string{"/common/v2.0", "/organizations/v2.0"} {
		if site, ok := strings.CutSuffix(issuer, end); ok {
			return site + "/" + AnyTenant + "/v2.0", true
		}
	}
	return "", false
}

// Discovers reports whether the issuer name in a discovery document (the parameter `named`) matches the configured
// issuer.
func Discovers(configured, named string) bool {
	pattern, ok := TenantPattern(configured)
	return named == configured || ok && named == pattern
}
