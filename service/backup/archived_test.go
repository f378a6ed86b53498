package backup

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/net/s3/s3test"
)

// A lifecycle rule moves an object to another storage class, and an operator may then restore it.
func TestArchivedObjectIsToldFromCorruptOne(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		class                        string
		restored, listed, unreadable bool
	}{
		{class: s3test.Glacier, listed: true, unreadable: true},
		{class: s3test.DeepArchive, listed: true, unreadable: true},
		{class: s3test.DeepArchive, restored: true},
		{class: s3test.GlacierInstant},
		{class: s3test.IntelligentTiering, unreadable: true},
	} {
		server := s3test.Start(t)
		p, ctx := open(t, server.Address("b"), Options{}), t.Context()
		check := func(listed, unreadable bool) {
			t.Helper()
			if got := must(p.objects.list(ctx, "d/"))[0].archived; got != listed {
				t.Errorf("%+v: the listing has archived=%v", c, got)
			}
			if got := must(p.objects.stat(ctx, "d/o")).archived; got != unreadable {
				t.Errorf("%+v: stat has archived=%v", c, got)
			}
			_, err := p.get(ctx, "d/o", 0, 1)
			damage, _ := damageIn(err)
			named := isArchived(err) && damage.object == "d/o" && strings.Contains(err.Error(), c.class)
			if (err != nil) != unreadable || named != unreadable {
				t.Errorf("%+v: reading returns %v", c, err)
			}
		}
		must(0, p.put(ctx, "d/o", []byte("x")))
		server.Archive("b/d/o", c.class)
		if c.restored {
			server.Restore("b/d/o")
		}
		check(c.listed, c.unreadable)
		must(0, p.put(ctx, "d/o", []byte("x")))
		check(false, false)
	}
}
