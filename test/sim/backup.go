package sim

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/net/jsonapi"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
)

var _ backup.Source = (*BackupSource)(nil)

// BackupSource implements [backup.Source] over the admin API. After an error, it turns to the next node.
type BackupSource struct {
	Cluster    *Cluster
	BeforeCopy func(shard.GroupID) // may be nil

	failures atomic.Int64
}

func (s *BackupSource) call(ctx context.Context, method, path string, in any, to io.Writer) (err error) {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	failures := s.failures.Load()
	defer func() {
		if err != nil {
			s.failures.CompareAndSwap(failures, failures+1)
		}
	}()
	req, err := jsonapi.NewRequest(ctx, method, "http://"+s.Cluster.Nodes[int(failures)%len(s.Cluster.Nodes)].Client()+path, s.Cluster.Token, in)
	if err != nil {
		return err
	}
	resp, err := s.Cluster.HTTP.Do(req)
	if err != nil {
		return chat.Plain("backup", chat.Unavailable, err.Error(), nil)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if resp.StatusCode/100 != 2 {
		if problem, ok := jsonapi.Problem(body); ok {
			return problem
		}
		return chat.Plain("backup", chat.Unavailable, resp.Status, nil)
	}
	if _, failed := to.Write(body); failed != nil || err == nil {
		return failed
	}
	return chat.Plain("backup", chat.Unavailable, err.Error(), nil)
}

// Map implements [backup.Source].
func (s *BackupSource) Map(ctx context.Context) (*shard.Map, error) {
	var body bytes.Buffer
	if err := s.call(ctx, http.MethodGet, admin.BackupPath, nil, &body); err != nil {
		return nil, err
	}
	var view admin.BackupView
	if err := json.Unmarshal(body.Bytes(), &view); err != nil {
		return nil, err
	}
	return shard.Decode(view.Map)
}

// Copy implements [backup.Source].
func (s *BackupSource) Copy(ctx context.Context, g shard.GroupID, to io.Writer) error {
	if s.BeforeCopy != nil {
		s.BeforeCopy(g)
	}
	return s.call(ctx, http.MethodGet, fmt.Sprintf("%s/%d?cluster=%s", admin.BackupPath, g, s.Cluster.ID()), nil, to)
}

// CopyTables implements [backup.Source].
func (s *BackupSource) CopyTables(ctx context.Context, g shard.GroupID, ask tail.TablesAsk, to io.Writer) error {
	if s.BeforeCopy != nil {
		s.BeforeCopy(g)
	}
	return s.call(ctx, http.MethodPost, fmt.Sprintf("%s/%d?cluster=%s", admin.BackupPath, g, s.Cluster.ID()), ask, to)
}

// CopyFile implements [backup.Source].
func (s *BackupSource) CopyFile(ctx context.Context, f rows.File, preview bool, to io.Writer) error {
	return s.call(ctx, http.MethodGet, admin.BackupFilePath+"?"+admin.BackupFileQuery(f, preview).Encode(), nil, to)
}

// Log implements [backup.Source].
func (s *BackupSource) Log(ctx context.Context, ask tail.Ask, to io.Writer) error {
	return s.call(ctx, http.MethodGet, admin.BackupLogURL(s.Cluster.ID(), ask), nil, to)
}

// Position implements [backup.Source].
func (s *BackupSource) Position(context.Context) (uint64, error) { return 0, nil }

// Report implements [backup.Source].
func (s *BackupSource) Report(ctx context.Context, p tail.Progress) error {
	return s.call(ctx, http.MethodPost, admin.BackupProgressPath, p, io.Discard)
}
