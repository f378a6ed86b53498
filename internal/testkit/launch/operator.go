package launch

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"
)

// Operator is a client for the admin API.
type Operator struct {
	HTTP  *http.Client
	Token string
	Nodes func() []Address // returns the nodes to send requests to
}

// Address is where a node is reached.
type Address struct{ Node, URL string }

// Timeouts for one API call.
const (
	answerBytesMax = 16 << 20
	callMax        = 10 * time.Second
	statusMax      = 3 * time.Second // shorter, because other nodes can be tried
)

// Call sends an admin API request to one node. The request body `in` and the response target `out` may be nil.
func (o *Operator) Call(ctx context.Context, method, url string, in, out any) error {
	ctx, cancel := context.WithTimeout(ctx, callMax)
	defer cancel()
	var body io.Reader
	if in != nil {
		b, err := json.Marshal(in)
		if err != nil {
			return fmt.Errorf("%s: %w", url, err)
		}
		body = bytes.NewReader(b)
	}
	req, err := http.NewRequestWithContext(ctx, method, url, body)
	if err != nil {
		return fmt.Errorf("%s: %w", url, err)
	}
	req.Header.Set("Authorization", "Bearer "+o.Token)
	req.Header.Set("Content-Type", "application/json")
	resp, err := o.HTTP.Do(req)
	if err != nil {
		return fmt.Errorf("%s: %w", url, err)
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(io.LimitReader(resp.Body, answerBytesMax))
	if err != nil {
		return fmt.Errorf("%s: %w", url, err)
	}
	if resp.StatusCode/100 != 2 {
		return fmt.Errorf("%s responded with status %d: %.300s", url, resp.StatusCode, bytes.TrimSpace(b))
	}
	if out == nil {
		return nil
	}
	if err := json.Unmarshal(b, out); err != nil {
		return fmt.Errorf("%s: %w", url, err)
	}
	return nil
}

// ask tries the nodes in order, each with a timeout, until one succeeds.
func (o *Operator) ask(ctx context.Context, limit time.Duration, method, path string, in, out any, but string) error {
	errs := []error{errors.New("the request failed on every node")}
	for _, n := range o.Nodes() {
		if n.Node == but {
			continue
		}
		one, cancel := context.WithTimeout(ctx, limit)
		err := o.Call(one, method, n.URL+path, in, out)
		cancel()
		if err == nil {
			return nil
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// Status contains the fields of a node's cluster status that tests and benchmarks need.
type Status struct {
	Epoch   uint64
	Level   int // the feature level
	Upgrade struct{ To int }
	Health  string
	Reasons []string
	Nodes   []struct {
		Node      string
		Reachable bool
		Version   string
	}
	Zones []struct {
		Zone  string
		Leads int
	}
	Groups []Group
	Slots  struct {
		Done  bool
		Left  int
		Waits []string
		Moves []Move
	}
}

// Move is a move of slots that is under way.
type Move struct {
	From, To    int
	Step, Waits string
}

// AtRest returns nil if a placement map of at least the given epoch shows no active or pending slot moves.
func (s *Status) AtRest(epoch uint64) error {
	if s.Epoch < epoch || !s.Slots.Done {
		return fmt.Errorf("at epoch %d of %d: %+v", s.Epoch, epoch, s.Slots)
	}
	return nil
}

// Terms returns the sum of the Raft groups' terms, which grows with each election.
func (s *Status) Terms() (sum uint64) {
	for _, g := range s.Groups {
		sum += g.Term
	}
	return sum
}

// Group is one Raft group. Group 0 is the meta group.
type Group struct {
	Group    int
	Slots    int
	Leader   string
	Term     uint64
	Replicas []struct {
		Node  string
		Role  string
		Voter bool
		Lag   uint64
	}
}

const statusPath = "/v1/admin/status"

// Status returns the cluster status from the first node that responds.
func (o *Operator) Status(ctx context.Context) (s Status, err error) {
	return s, o.ask(ctx, statusMax, http.MethodGet, statusPath, nil, &s, "")
}

// StatusFrom returns the cluster status from the node with the given URL.
func (o *Operator) StatusFrom(ctx context.Context, url string) (s Status, err error) {
	return s, o.Call(ctx, http.MethodGet, url+statusPath, nil, &s)
}

// GroupOf returns the Raft group that stores a conversation.
func (o *Operator) GroupOf(ctx context.Context, conv string) (int, error) {
	var found struct{ Group int }
	err := o.ask(ctx, callMax, http.MethodGet, "/v1/admin/conversations/"+conv, nil, &found, "")
	return found.Group, err
}

// Transfer moves the leadership of a group to another node.
func (o *Operator) Transfer(ctx context.Context, group int, to string) error {
	return o.ask(ctx, callMax, http.MethodPost, "/v1/admin/transfer", map[string]any{"group": group, "to": to}, nil, "")
}

// GroupsAnswer is the response of the routes that add Raft groups and move slots.
type GroupsAnswer struct {
	Epoch                     uint64
	Groups, Slot, From, Group int
}

// Groups calls one of the admin routes for Raft groups, such as "add".
func (o *Operator) Groups(ctx context.Context, verb string, req map[string]any) (GroupsAnswer, error) {
	var begun GroupsAnswer
	err := o.ask(ctx, callMax, http.MethodPost, "/v1/admin/groups/"+verb, req, &begun, "")
	return begun, err
}

// Finalize raises the feature level to the highest that a node supports, and retries until the cluster accepts that.
func (o *Operator) Finalize(ctx context.Context) error {
	return Until(ctx, "finalize the upgrade", func() error {
		s, err := o.Status(ctx)
		if err != nil || s.Upgrade.To == 0 {
			return err
		}
		return o.ask(ctx, callMax, http.MethodPost, "/v1/admin/upgrade", map[string]any{"level": s.Upgrade.To}, nil, "")
	})
}

// Remove removes a node from the cluster and waits until it is gone from the placement map. It retries the request, because
// there may temporarily be no leader.
func (o *Operator) Remove(ctx context.Context, id string) error {
	asked := errors.New("there is no node to send the request to")
	return Until(ctx, "remove "+id, func() error {
		s, err := o.Status(ctx)
		if err != nil {
			return err
		}
		there := false
		for _, n := range s.Nodes {
			there = there || n.Node == id
		}
		if !there {
			return nil
		}
		if asked != nil {
			asked = o.ask(ctx, callMax, http.MethodPost, "/v1/admin/remove", map[string]any{"node": id}, nil, id)
		}
		return errors.Join(errors.New("the node is still in the placement map"), asked)
	})
}
