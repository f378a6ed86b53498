package peer

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/chatnode/chatnode/fsm"
)

// greeting is a stream at its beginning.
type greeting struct {
	grpc.ServerStream
	ctx    context.Context
	answer metadata.MD
}

func (g *greeting) Context() context.Context       { return g.ctx }
func (g *greeting) SetHeader(md metadata.MD) error { g.answer = md; return nil }

// TestOldPeersAreRefused opens streams as processes of several versions. The first release sends no version.
func TestOldPeersAreRefused(t *testing.T) {
	t.Parallel()
	for theirs, admitted := range map[string]bool{"9": true, "10": true, "11": true, "8": false, "": false, "nine": false, "9 9": false, "99999999999": false} {
		s := &Server{deps: ServerDeps{Identity: identity("s", "test")}}
		md := metadata.Pairs(headerCluster, "test", headerTo, "s")
		md.Set(headerWire, strings.Fields(theirs)...)
		g := &greeting{ctx: metadata.NewIncomingContext(t.Context(), md)}
		_, err := s.admit(g)
		if admitted && (err != nil || one(g.answer, headerWire) != fmt.Sprint(fsm.LevelMax)) {
			t.Errorf("version %q gets the error %v and the headers %v", theirs, err, g.answer)
		}
		if !admitted && !strings.Contains(fmt.Sprint(err), fsm.TooOldAdvice) {
			t.Errorf("version %q gets the error %v", theirs, err)
		}
	}
}
