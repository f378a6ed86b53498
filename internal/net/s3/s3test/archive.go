package s3test

import (
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
)

// Storage classes for [Server.Archive].
const (
	Glacier            = "GLACIER"
	DeepArchive        = "DEEP_ARCHIVE"
	GlacierInstant     = "GLACIER_IR"          // stays readable
	IntelligentTiering = "INTELLIGENT_TIERING" // in an archive tier, which HEAD shows and listings do not
)

// archival is the state of an object that has left the standard storage class.
type archival struct {
	class    string
	restored bool
}

const restoreExpiry = "2100-01-01T00:00:00Z"

// Archive moves an object to another storage class, as a lifecycle rule does. Writing the object again returns it to the standard class.
func (s *Server) Archive(key, class string) { s.archived.Store(key, archival{class: class}) }

// Restore completes a restore request: the archived object keeps its storage class, but becomes readable.
func (s *Server) Restore(key string) {
	if a, ok := s.archival(key); ok {
		s.archived.Store(key, archival{class: a.class, restored: true})
	}
}

func (s *Server) archival(key string) (archival, bool) {
	a, ok := s.archived.Load(key)
	if !ok {
		return archival{}, false
	}
	return a.(archival), true
}

// Serve executes a request without faults. An [Interceptor] can call it, for example to discard the response.
func (s *Server) Serve(w http.ResponseWriter, r *http.Request) {
	key := strings.TrimPrefix(strings.TrimPrefix(r.URL.Path, "/"+Bucket), "/")
	query := r.URL.Query()
	a, isArchived := s.archival(key)
	switch {
	case key == "" && query.Has("prefix"):
		s.serveListing(w, r)
		return
	case !isArchived, query.Has("retention"):
	case r.Method == http.MethodHead:
		a.setHeaders(w.Header())
	case r.Method == http.MethodGet:
		if !a.restored && a.class != GlacierInstant {
			Reject(w, http.StatusForbidden, "InvalidObjectState")
			return
		}
	case query.Has("uploadId") == (r.Method == http.MethodPost): // replaces or deletes the object, unlike the other steps of a multipart upload
		s.archived.Delete(key)
	}
	s.s3.ServeHTTP(w, r)
}

func (a archival) setHeaders(h http.Header) {
	h.Set("X-Amz-Storage-Class", a.class)
	if a.restored {
		h.Set("X-Amz-Restore", `ongoing-request="false", expiry-date="Fri, 01 Jan 2100 00:00:00 GMT"`)
	} else if a.class == IntelligentTiering {
		h.Set("X-Amz-Archive-Status", "ARCHIVE_ACCESS")
	}
}

var listEntry = regexp.MustCompile(`(?s)<Contents>\s*<Key>(.*?)</Key>.*?</Contents>`)

// serveListing adds the storage classes to a listing, and the restore status if the request asks for it.
func (s *Server) serveListing(w http.ResponseWriter, r *http.Request) {
	page := httptest.NewRecorder()
	s.s3.ServeHTTP(page, r)
	body := listEntry.ReplaceAllStringFunc(page.Body.String(), func(entry string) string {
		a, isArchived := s.archival(listEntry.FindStringSubmatch(entry)[1])
		if !isArchived {
			return entry
		}
		fields := "<StorageClass>" + a.class + "</StorageClass>"
		if a.restored && r.Header.Get("X-Amz-Optional-Object-Attributes") == "RestoreStatus" {
			fields += "<RestoreStatus><IsRestoreInProgress>false</IsRestoreInProgress><RestoreExpiryDate>" + restoreExpiry + "</RestoreExpiryDate></RestoreStatus>"
		}
		entry = strings.Replace(entry, "<StorageClass>STANDARD</StorageClass>", "", 1)
		return strings.Replace(entry, "</Contents>", fields+"</Contents>", 1)
	})
	maps.Copy(w.Header(), page.Header())
	w.WriteHeader(page.Code)
	_, _ = w.Write([]byte(body))
}
