package s3

import (
	"encoding/xml"
	"errors"
	"net/http"
	"slices"

	"github.com/minio/minio-go/v7"
)

// temporaryCodes lists the error codes after which the same request may succeed, although their status does not say so.
var temporaryCodes = []string{
	// Overload and internal errors, which S3 can also send with status 200 or 400.
	"InternalError", "ServiceUnavailable", "SlowDown", "SlowDownRead", "SlowDownWrite", "Busy",
	"Throttling", "ThrottlingException", "RequestThrottled", "RequestLimitExceeded", "TooManyRequests", "BandwidthLimitExceeded",
	// Failures of the service that holds the bucket's encryption key.
	"KMS.ThrottlingException", "KMS.KMSInternalException", "KMS.DependencyTimeoutException", "KMS.KeyUnavailableException",
	// Concurrent requests for one object. The library reports a response with status 409 and no body as Conflict.
	"OperationAborted", "ConditionalRequestConflict", "PriorRequestNotComplete", minio.Conflict,
	// Requests that were delayed or corrupted in transit. The data matched its hash before it was sent.
	"RequestTimeout", "RequestTimeTooSkewed", "IncompleteBody", "BadDigest", "XAmzContentSHA256Mismatch",
}

// lostUploadCodes lists the error codes after which a multipart upload cannot continue, but a new one may succeed.
var lostUploadCodes = []string{minio.NoSuchUpload, "InvalidPart"}

// expiredKeyCodes lists the error codes for temporary credentials that have expired.
var expiredKeyCodes = []string{"ExpiredToken", "ExpiredTokenException", "TokenRefreshRequired"}

const statusClientClosedRequest = 499 // sent by proxies

// isTemporary reports whether the same request may succeed later. A temporary redirect is not followed, because credentials go only to the
// configured endpoint.
func isTemporary(status int, code string) bool {
	switch status {
	case http.StatusTemporaryRedirect, http.StatusRequestTimeout, http.StatusTooManyRequests, statusClientClosedRequest:
		return true
	case http.StatusNotImplemented:
		return false
	}
	return status >= http.StatusInternalServerError || slices.Contains(temporaryCodes, code)
}

// mayPass reports whether a failed call may succeed if it is made again from its beginning.
func (b *Bucket) mayPass(r minio.ErrorResponse) bool {
	switch {
	case slices.Contains(expiredKeyCodes, r.Code):
		return b.at.Credentials != "" // the environment cannot supply new ones
	case r.StatusCode == http.StatusOK: // the response broke off after its header
		return true
	}
	return isTemporary(r.StatusCode, r.Code) || slices.Contains(lostUploadCodes, r.Code)
}

// isRefusal reports whether the server has responded with an error that is not temporary.
func (b *Bucket) isRefusal(err error) bool {
	response, ok := errors.AsType[minio.ErrorResponse](err)
	return ok && !b.mayPass(response)
}

// errorCodeIn returns the code of an S3 error document, or "" if the body is something else.
func errorCodeIn(body []byte) string {
	var document struct {
		XMLName xml.Name `xml:"Error"`
		Code    string
	}
	if xml.Unmarshal(body, &document) != nil {
		return ""
	}
	return document.Code
}
