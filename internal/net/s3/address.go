package s3

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/s3utils"
)

// Role is the value of [Address.Credentials] that selects the IAM role of the machine or pod.
const Role = "role"

// Values of [Address.Addressing].
const (
	pathStyle     = "path"    // https://HOST/BUCKET/KEY
	virtualHosted = "virtual" // https://BUCKET.HOST/KEY
)

// Address is a parsed S3 URL: the location of the objects and the source of the credentials.
type Address struct {
	Bucket      string
	Prefix      string   // prefix of all object keys; empty, or ends with a slash
	Endpoint    *url.URL // defaults to Amazon S3
	Region      string   // region used to sign requests
	Addressing  string   // "path", "virtual", or "" to choose by provider
	Credentials string   // "" for the environment, [Role], or the path of a file in the format of ~/.aws/credentials
}

// ParseAddress parses s3://BUCKET/PREFIX?endpoint=URL&region=NAME&addressing=STYLE&credentials=FILE. It returns unknown options for the
// caller to validate. Its errors never quote the URL, which may contain a secret by mistake.
func ParseAddress(s string) (a Address, rest url.Values, err error) {
	u, err := url.Parse(s)
	if err != nil || u.Scheme != "s3" || u.Host == "" || u.Fragment != "" {
		return a, nil, errors.New("invalid S3 URL: use the form s3://BUCKET/PREFIX?endpoint=https://HOST&region=NAME")
	}
	if u.User != nil {
		return a, nil, errors.New("the S3 URL must not contain credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or add credentials=FILE")
	}
	// Some providers allow upper-case letters and underscores in bucket names, as Amazon S3 once did.
	if s3utils.CheckValidBucketName(u.Host) != nil || strings.Contains(u.Host, ":") {
		return a, nil, errors.New("invalid bucket name in the S3 URL: use 3 to 63 letters, digits, dots, hyphens or underscores, and put the server in endpoint=")
	}
	if rest, err = url.ParseQuery(u.RawQuery); err != nil {
		return a, nil, errors.New("invalid options in the S3 URL: write each as NAME=VALUE and separate them with &")
	}
	take := func(name string) string {
		defer rest.Del(name)
		return rest.Get(name)
	}
	a = Address{Bucket: u.Host, Region: take("region"), Addressing: take("addressing"), Credentials: take("credentials")}
	if a.Addressing != "" && a.Addressing != pathStyle && a.Addressing != virtualHosted {
		return a, nil, errors.New("invalid addressing style in the S3 URL: use addressing=path or addressing=virtual")
	}
	if a.Prefix = strings.Trim(u.Path, "/"); a.Prefix != "" {
		a.Prefix += "/"
	}
	endpoint := take("endpoint")
	if endpoint == "" && a.Region == "" {
		return a, nil, errors.New("the S3 URL has no region or endpoint: add region=NAME for Amazon S3, or endpoint=https://HOST for another provider")
	}
	if a.Endpoint, err = parseEndpoint(cmp.Or(endpoint, "s3."+a.Region+".amazonaws.com")); err != nil {
		return a, nil, err
	}
	a.Region = cmp.Or(a.Region, s3utils.GetRegionFromURL(*a.Endpoint), "us-east-1")
	return a, rest, nil
}

func parseEndpoint(s string) (*url.URL, error) {
	if !strings.Contains(s, "://") {
		s = "https://" + s
	}
	u, err := url.Parse(strings.TrimSuffix(s, "/"))
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || u.User != nil || u.Path != "" || u.RawQuery != "" {
		return nil, errors.New("invalid S3 endpoint: use https://HOST or http://HOST:PORT, without a path")
	}
	return u, nil
}

// String returns the location for use in messages.
func (a Address) String() string {
	return fmt.Sprintf("s3://%s/%s at %s", a.Bucket, a.Prefix, a.Endpoint.Host)
}

// lookup returns the addressing style. By default it is virtual-hosted for providers that are known to support that style, and otherwise
// path style, which needs no DNS entry.
func (a Address) lookup() minio.BucketLookupType {
	switch {
	case a.Addressing == virtualHosted:
		return minio.BucketLookupDNS
	case a.Addressing == pathStyle, s3utils.CheckValidBucketNameStrict(a.Bucket) != nil: // the name cannot be part of a host name
		return minio.BucketLookupPath
	}
	return minio.BucketLookupAuto
}
