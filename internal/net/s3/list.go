package s3

import (
	"cmp"
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/minio/minio-go/v7"
)

// List calls visit for each object whose key begins with prefix, and stops at the first error. Not every server lists keys in order.
//
// Some servers end a listing early without saying so. List therefore asks for the keys after the greatest one that it has seen, until the
// server returns none.
func (b *Bucket) List(ctx context.Context, prefix string, visit func(Object) error) error {
	var visitErr error
	err := b.do(ctx, "list", func(c *call) error {
		options := minio.ListObjectsOptions{Prefix: b.at.Prefix + prefix, Recursive: true, FetchOwner: new(false), WithRestoreStatus: true}
		c.pages = map[string]bool{}
		for {
			greatest, err := c.listFrom(options, func(o Object) bool {
				visitErr = visit(o)
				return visitErr == nil
			})
			switch {
			case options.WithRestoreStatus && b.isRefusal(err): // the server or the credentials may not allow this option
				options.WithRestoreStatus = false
			case !options.UseV1 && lacksListV2(err):
				options.UseV1 = true
			case err != nil, visitErr != nil, greatest == options.StartAfter:
				return err
			}
			options.StartAfter = greatest
		}
	})
	return cmp.Or(visitErr, err)
}

// listFrom lists the keys after options.StartAfter until visit returns false. It returns the greatest key so far.
func (c *call) listFrom(options minio.ListObjectsOptions, visit func(Object) bool) (greatest string, err error) {
	clear(c.pages)
	greatest = options.StartAfter
	for info := range c.bucket.client.ListObjectsIter(c.ctx, c.bucket.at.Bucket, options) {
		if info.Err != nil {
			return greatest, info.Err
		}
		if !strings.HasPrefix(info.Key, options.Prefix) {
			return greatest, rejection(fmt.Sprintf("the S3 server listed the key %.100q, which is outside the requested prefix", info.Key))
		}
		if options.StartAfter != "" && info.Key <= options.StartAfter { // the server ignores the parameter
			continue
		}
		greatest = max(greatest, info.Key)
		c.watchdog.Pause()
		if !visit(describe(strings.TrimPrefix(info.Key, c.bucket.at.Prefix), info)) {
			break
		}
	}
	return greatest, c.ctx.Err() // the library's iterator ends without an error if the context is canceled between two pages
}

// lacksListV2 reports whether an error may mean that the server implements only version 1 of ListObjects. Such a server either rejects
// version 2, or returns a truncated page without a continuation token, which the library reports as NotImplemented.
func lacksListV2(err error) bool {
	r := minio.ToErrorResponse(err)
	return r.Code == minio.NotImplemented || r.StatusCode == http.StatusNotImplemented || r.StatusCode == http.StatusBadRequest
}

// checkPage fails for a page of a listing that the library would accept as empty, or would request forever.
func (c *call) checkPage(query string, page []byte) error {
	var result struct{ XMLName xml.Name }
	if xml.Unmarshal(page, &result) != nil {
		return errors.New("the listing is incomplete or is not XML")
	}
	// Some servers name the element after the request.
	if name := result.XMLName.Local; !strings.HasPrefix(name, "ListBucket") && !strings.HasPrefix(name, "ListObjects") {
		return fmt.Errorf("the response is not a listing of objects, but a document of the type %.50q: check endpoint= and addressing=", name)
	}
	if c.pages[query] {
		return rejection("the listing is incomplete, because the S3 server does not advance to its next page")
	}
	c.pages[query] = true
	return nil
}
