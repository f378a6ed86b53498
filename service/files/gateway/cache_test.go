package gateway

import (
	"context"
	"crypto/sha256"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/service/files/quorum"
	"github.com/chatnode/chatnode/shard"
)

// sender is a node that sends its content for every file, and counts the bytes that were requested.
type sender struct {
	quorum.Replica
	content   string
	requested *int64
}

func (s sender) Open(_ context.Context, _ files.Copy, offset, length int64) (io.ReadCloser, error) {
	*s.requested += length
	return io.NopCloser(io.NewSectionReader(strings.NewReader(s.content), offset, length)), nil
}

func TestCacheKeepsOnlyIntactContent(t *testing.T) {
	const intact, truncated, corrupt = "0123456789", "01234", "01x3456789"
	for name, tt := range map[string]struct {
		nodes      []string
		preview    bool
		cacheBytes int
		want       string // read twice from offset 2
		code       chat.Code
		requested  int64
	}{
		"range":             {nodes: []string{intact}, cacheBytes: 1 << 20, want: "234", requested: 10},
		"HEAD":              {nodes: []string{intact}, cacheBytes: 1 << 20},
		"no room":           {nodes: []string{intact}, cacheBytes: 5, want: "234", requested: 6},
		"third node":        {nodes: []string{truncated, corrupt, intact}, cacheBytes: 1 << 20, want: "234", requested: 30},
		"truncated preview": {nodes: []string{truncated, intact}, preview: true, cacheBytes: 1 << 20, want: "23456", requested: 20},
		"no intact copy":    {nodes: []string{corrupt, truncated}, cacheBytes: 1 << 20, want: "234", code: chat.Unavailable, requested: 60},
	} {
		t.Run(name, func(t *testing.T) {
			var requested int64
			s := New(Config{CacheBytes: tt.cacheBytes}, Deps{Backend: oneGroup(t), Replicas: func(shard.GroupID) (set []quorum.Replica) {
				for _, content := range tt.nodes {
					set = append(set, sender{content: content, requested: &requested})
				}
				return set
			}})
			defer s.ContentCache().Close()
			row := rows.File{Where: rows.OnNodes, Conv: "tea", Size: 10, Preview: 10, Sum: sha256.Sum256([]byte(intact))}
			found := &Found{Size: row.Size, Sum: row.Sum, contentKey: contentKey{row, tt.preview}, s: s, sent: true, checked: time.Now()}
			for range 2 {
				r, err := found.Open(t.Context(), 2, int64(len(tt.want)))
				if chat.CodeOf(err) != tt.code {
					t.Fatalf("got %v, want %s", err, tt.code)
				}
				if err == nil {
					if got, _ := io.ReadAll(r); string(got) != tt.want {
						t.Errorf("read %q, want %q", got, tt.want)
					}
					r.Close()
				}
			}
			if requested != tt.requested {
				t.Errorf("requested %d bytes from the nodes, want %d", requested, tt.requested)
			}
		})
	}
}
