package s3

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/minio/minio-go/v7/pkg/s3utils"
)

// Role is the value of [Address.Credentials] that selects the IAM role of the machine or pod.
const Role = "role"

// Address is a parsed S3 URL: the location of the objects and the source of the credentials.
type Address struct {
	Bucket      string
	Prefix      string   // prefix of all object keys; empty, or ends with a slash
	Endpoint    *url.URL // defaults to Amazon S3
	Region      string   // region used to sign requests
	Credentials string   // "" for the environment, [Role], or the path of a file in the format of ~/.aws/credentials
}

// ParseAddress parses s3://BUCKET/PREFIX?endpoint=URL&region=NAME&credentials=FILE. It returns unknown options for the caller to
// validate. Its errors never quote the URL, which may contain a secret by mistake.
func ParseAddress(s string) (a Address, rest url.Values, err error) {
	u, err := url.Parse(s)
	if err != nil || u.Scheme != "s3" || u.Host == "" || u.Fragment != "" {
		return a, nil, errors.New("invalid S3 URL: use the form s3://BUCKET/PREFIX?endpoint=https://HOST&region=NAME")
	}
	if u.User != nil {
		return a, nil, errors.New("the S3 URL must not contain credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or add credentials=FILE")
	}
	if err := s3utils.CheckValidBucketNameStrict(u.Host); err != nil {
		return a, nil, fmt.Errorf("invalid bucket name in the S3 URL (put the bucket after s3:// and the server in endpoint=): %w", err)
	}
	if rest, err = url.ParseQuery(u.RawQuery); err != nil {
		return a, nil, errors.New("invalid options in the S3 URL: write each as NAME=VALUE and separate them with &")
	}
	take := func(name string) string {
		defer rest.Del(name)
		return rest.Get(name)
	}
	a = Address{Bucket: u.Host, Region: take("region"), Credentials: take("credentials")}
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

// url returns the URL of an object, or of the bucket if key is empty. It uses virtual-hosted style for providers that are known
// to support it. Otherwise it uses path style, which needs no DNS entry.
func (a Address) url(key string, query url.Values) string {
	host, path := a.Endpoint.Host, "/"+a.Bucket+"/"+key
	if s3utils.IsVirtualHostSupported(*a.Endpoint, a.Bucket) {
		host, path = a.Bucket+"."+host, "/"+key
	}
	return strings.TrimSuffix(a.Endpoint.Scheme+"://"+host+s3utils.EncodePath(path)+"?"+s3utils.QueryEncode(query), "?")
}
