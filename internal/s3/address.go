package s3

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/minio/minio-go/v7/pkg/s3utils"
)

// Role is the value of [Address.Credentials] that takes the keys from the role of the machine or pod.
const Role = "role"

// Address says where objects are kept, and with which keys.
type Address struct {
	Bucket      string
	Prefix      string   // of all keys: empty, or with a slash at its end
	Endpoint    *url.URL // Amazon's unless the address names another
	Region      string   // that requests are signed for
	Credentials string   // "" for the environment, [Role], or the path of a file in the format of ~/.aws/credentials
}

// ParseAddress reads s3://BUCKET/PREFIX?endpoint=URL&region=NAME&credentials=FILE. It returns the options that it
// does not know for the caller to judge. Its errors never repeat the address, which may hold a secret by mistake.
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

// String names the place for messages.
func (a Address) String() string {
	return fmt.Sprintf("s3://%s/%s at %s", a.Bucket, a.Prefix, a.Endpoint.Host)
}

// url is the address of an object, or for "" of the bucket. The bucket is in the host's name where the store is
// known to want that, and else in the path, which needs no DNS entry.
func (a Address) url(key string, query url.Values) string {
	host, path := a.Endpoint.Host, "/"+a.Bucket+"/"+key
	if s3utils.IsVirtualHostSupported(*a.Endpoint, a.Bucket) {
		host, path = a.Bucket+"."+host, "/"+key
	}
	return strings.TrimSuffix(a.Endpoint.Scheme+"://"+host+s3utils.EncodePath(path)+"?"+s3utils.QueryEncode(query), "?")
}
