package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/humanize"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
)

// backupSource implements [backup.Source] over the admin API of a running cluster. It fails over to another node after
// an error.
type backupSource struct {
	named caller // the node given on the command line

	mu    sync.Mutex // guards the fields below
	id    string
	base  string   // base URL of the node currently in use
	bases []string // base URLs of the named node and of all nodes in the placement map
}

var _ backup.Source = (*backupSource)(nil)

func newBackupSource(c *caller) *backupSource {
	return &backupSource{named: *c, base: c.base, bases: []string{c.base}}
}

// Map implements [backup.Source].
func (s *backupSource) Map(ctx context.Context) (m *shard.Map, err error) {
	err = s.ask(func(c *caller, id string) error {
		var v admin.BackupView
		if err := c.get(ctx, admin.BackupPath, &v); err != nil {
			return err
		}
		if m, err = shard.Decode(v.Map); err != nil || m.Cluster != v.Cluster {
			return chat.Plain("backup", chat.UnsupportedVer, "cannot parse the response from "+c.base+": use the same chatnode version as the node", err)
		}
		if id != "" && m.Cluster != id {
			return chat.Plain("backup", chat.WrongClust, "the node at "+c.base+" belongs to a different cluster than when the backup started: check --addr", nil)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	at, err := url.Parse(s.named.base)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.id, s.bases = m.Cluster, []string{s.named.base}
	for i := range m.Nodes {
		if other := at.Scheme + "://" + m.Nodes[i].Client; !slices.Contains(s.bases, other) {
			s.bases = append(s.bases, other)
		}
	}
	return m, nil
}

// Copy implements [backup.Source].
func (s *backupSource) Copy(ctx context.Context, g shard.GroupID, to io.Writer) error {
	return s.ask(func(c *caller, id string) error {
		return c.stream(ctx, fmt.Sprintf("%s/%d?cluster=%s", admin.BackupPath, g, url.QueryEscape(id)), to)
	})
}

// CopyFile implements [backup.Source].
func (s *backupSource) CopyFile(ctx context.Context, f rows.File, preview bool, to io.Writer) error {
	return s.ask(func(c *caller, _ string) error {
		return c.stream(ctx, admin.BackupFilePath+"?"+admin.BackupFileQuery(f, preview).Encode(), to)
	})
}

// Log implements [backup.Source].
func (s *backupSource) Log(ctx context.Context, ask tail.Ask, to io.Writer) error {
	return s.ask(func(c *caller, id string) error { return c.stream(ctx, admin.BackupLogURL(id, ask), to) })
}

// Report implements [backup.Source].
func (s *backupSource) Report(ctx context.Context, p tail.Progress) error {
	return s.ask(func(c *caller, _ string) error { return c.post(ctx, admin.BackupProgressPath, p, &struct{}{}) })
}

// ask calls the function `request` for the current node. It first signs a fresh token if the auth secret is available.
// If the request fails, the next call uses the next node.
func (s *backupSource) ask(request func(c *caller, cluster string) error) (err error) {
	c := s.named
	s.mu.Lock()
	id, alone := s.id, len(s.bases) == 1
	c.base = s.base
	s.mu.Unlock()
	if c.mint != nil {
		if c.token, err = c.mint(); err != nil {
			return err
		}
	}
	if err = request(&c, id); err == nil || chat.CodeOf(err) == chat.Expired {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.base == c.base { // otherwise a concurrent request has already switched nodes
		s.base = s.bases[(slices.Index(s.bases, c.base)+1)%len(s.bases)]
	}
	if code := chat.CodeOf(err); code == chat.NotFound || code == chat.Invalid && id != "" { // the node does not know the path or the method
		return olderNode(c.base, alone, err)
	}
	return err
}

// olderNode returns the error for a node that does not support a route. The error is retryable on another node, unless
// that node is the only one.
func olderNode(base string, alone bool, err error) error {
	code := chat.Busy
	if alone {
		code = chat.UnsupportedVer
	}
	return chat.Plain("backup", code, "the node at "+base+" runs a version that is too old for this operation: use --addr to select an upgraded node", err)
}

var errStoodStill = errors.New("the node sent no backup data for one minute")

// stream copies the response body of a GET request into the writer. It has no overall deadline, but fails if no data
// arrives for [admin.BackupStill].
func (c *caller) stream(ctx context.Context, path string, to io.Writer) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	still := time.AfterFunc(admin.BackupStill, func() { cancel(errStoodStill) })
	defer still.Stop()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.base+path, nil)
	if err != nil {
		return err
	}
	req.Header.Set("Authorization", "Bearer "+c.token)
	resp, err := streams.Do(req)
	if err != nil {
		return silent(c.base, err)
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		b, _ := io.ReadAll(io.LimitReader(resp.Body, answerBytesMax)) // if the body is unreadable, the status code is enough
		return problem(c.base, resp.StatusCode, b)
	}
	buf := make([]byte, 256<<10)
	for {
		n, err := resp.Body.Read(buf)
		still.Stop() // time spent writing locally does not count as a stall
		if _, lost := to.Write(buf[:n]); lost != nil {
			return lost
		}
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return humanize.New("backup", chat.Unavailable, "the download from "+c.base+" was interrupted", err)
		}
		still.Reset(admin.BackupStill)
	}
}

// streams is the HTTP client for long downloads. It has no timeout.
var streams = &http.Client{}
