package scim

import (
	"net/http"
	"strings"
	"time"

	"github.com/elimity-com/scim/schema"
)

const urnCore = "urn:ietf:params:scim:schemas:core:2.0:"

// describe serves the service provider configuration endpoints (RFC 7644, section 4).
func (c *call) describe(kind, id string) (object, error) {
	var all []object
	switch kind {
	case "serviceproviderconfig":
		if id == "" {
			return c.config(), nil
		}
	case "resourcetypes":
		all = append(all, object{
			"schemas": []string{urnCore + "ResourceType"}, "id": "User", "name": "User", "endpoint": "/Users", "schema": urnUser,
			"schemaExtensions": []object{{"schema": urnEnterprise, "required": false}}, "meta": c.meta("ResourceType", "/ResourceTypes/User"),
		}, object{
			"schemas": []string{urnCore + "ResourceType"}, "id": "Group", "name": "Group", "endpoint": "/Groups", "schema": urnGroup,
			"meta": c.meta("ResourceType", "/ResourceTypes/Group"),
		})
	case "schemas":
		for _, s := range append(userSchemas(), schema.CoreGroupSchema()) {
			one := s.ToMap()
			one["meta"] = c.meta("Schema", "/Schemas/"+s.ID)
			all = append(all, one)
		}
	}
	if all != nil && id == "" {
		return listOf(all, len(all), 1), nil
	}
	for _, one := range all {
		if strings.EqualFold(textOf(one["id"]), id) {
			return one, nil
		}
	}
	return nil, refuse(http.StatusNotFound, "unknown path; the SCIM base URL ends with %s, and the users endpoint is /Users under that base URL", Path)
}

func (c *call) config() object {
	no := object{"supported": false}
	return object{
		"schemas": []string{urnCore + "ServiceProviderConfig"}, "meta": c.meta("ServiceProviderConfig", "/ServiceProviderConfig"),
		"patch": object{"supported": true}, "filter": object{"supported": true, "maxResults": pageMax},
		"bulk": object{"supported": false, "maxOperations": 0, "maxPayloadSize": 0}, "changePassword": no, "sort": no, "etag": no,
		"authenticationSchemes": []object{{
			"type": "oauthbearertoken", "name": "Bearer token", "description": "A token from the issuer's scim_token_file", "primary": true,
		}},
	}
}

func (c *call) meta(kind, path string) object {
	return object{"resourceType": kind, "location": c.location(path)}
}

// datedMeta returns the meta attribute of a stored resource.
func (c *call) datedMeta(kind, path string, createdMS int64, stamp uint64) object {
	const layout = "2006-01-02T15:04:05.000Z"
	meta := c.meta(kind, path)
	meta["created"], meta["lastModified"] = time.UnixMilli(createdMS).UTC().Format(layout), time.UnixMilli(int64(stamp)).UTC().Format(layout)
	return meta
}
