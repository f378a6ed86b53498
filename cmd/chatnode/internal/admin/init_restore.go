package admin

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/rebuild"
)

// initSource holds the flags with which chatnode init fills the new cluster.
type initSource struct {
	restoreFlags
	recoverFlags
	dest               string
	recover, startOver bool
	cancel, force      bool
	groups             int
	peers              []string
}

func (f *initSource) declare(fs *pflag.FlagSet) {
	fs.StringVar(&f.dest, "restore", "", "restore the backups in this directory, tar file or S3 URL onto the nodes")
	fs.BoolVar(&f.recover, "recover", false, "recover the data that the nodes have set aside with --abandon")
	fs.IntVar(&f.groups, "groups", 0, "number of Raft groups (shards) in the restored cluster (default: same as the old cluster)")
	fs.StringSliceVar(&f.peers, "peer", nil, "peer addresses of the nodes to restore or recover onto (default: the node's cluster.peers)")
	fs.BoolVar(&f.startOver, "start-over", false, "discard what an unfinished restore or recovery has written")
	fs.BoolVar(&f.cancel, "cancel", false, "cancel an unfinished restore or recovery, and return to the old cluster")
	fs.BoolVar(&f.force, "force", false, "cancel although the old data is incomplete or rolled back, or the node that decides is lost")
	f.restoreFlags.declare(fs)
	f.recoverFlags.declare(fs)
	headroomFlag(fs)
}

// specOf returns nil if the cluster is to be empty.
func (a *app) specOf(cmd *cobra.Command, f *initSource) (spec *rebuild.Spec, err error) {
	restores := cmd.Flags().Changed("restore")
	for _, rule := range []struct {
		given        bool
		needs, flags string
	}{
		{restores, "--restore", "at undo-deletions leave-in-bucket groups"},
		{f.recover, "--recover", "rolled-back prefer backup no-probe"},
		{restores || f.recover, "--restore or --recover", "accept-loss identity start-over no-headroom dry-run"},
		{restores || f.recover || f.cancel, "--restore, --recover or --cancel", "peer json"},
		{f.cancel, "--cancel", "force"},
	} {
		for name := range strings.FieldsSeq(rule.flags) {
			if !rule.given && cmd.Flags().Changed(name) {
				return nil, cli.UsageError("--" + name + " requires " + rule.needs)
			}
		}
	}
	switch {
	case f.cancel && (restores || f.recover):
		return nil, cli.UsageError("use --cancel without --restore and --recover")
	case f.cancel:
		return &rebuild.Spec{Cancel: true, Force: f.force, Peers: f.peers}, nil
	case restores && f.recover:
		return nil, cli.UsageError("use either --restore or --recover; a recovery takes its backup in --backup")
	case restores && f.dest == "":
		return nil, cli.UsageError("--restore needs a directory, FILE.tar or s3://BUCKET/PREFIX")
	case !restores && !f.recover:
		return nil, nil
	}
	spec = &rebuild.Spec{
		Dest: f.dest + f.backup, UndoDeletions: f.undoDeletions, LeaveInBucket: f.leaveInBucket, Groups: f.groups, Recover: f.recover, RolledBack: f.rolledBack,
		Prefer: f.preferred(), Consent: f.Consent, Peers: f.peers, StartOver: f.startOver, DryRun: f.dryRun, Env: map[string]string{},
	}
	spec.NoHeadroom = noHeadroom(cmd)
	if spec.At, err = f.moment(); err != nil {
		return nil, err
	}
	if spec.Identities, err = identities(cmd); err != nil || spec.Dest == "" {
		return spec, err
	}
	if !strings.Contains(spec.Dest, "://") {
		spec.Dest, err = filepath.Abs(spec.Dest)
		return spec, err
	}
	for _, name := range []string{"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN", "AWS_PROFILE"} {
		if value := a.Env(name); value != "" {
			spec.Env[name] = value
		}
	}
	return spec, nil
}

// restoreSilence is how long the command waits for a node that reports its progress every second.
const restoreSilence = 30 * time.Second

// initFrom repeats the request until the cluster exists. It gives up when the nodes have been unavailable for the given time.
func (a *app) initFrom(cmd *cobra.Command, spec *rebuild.Spec, wait time.Duration, asJSON bool) error {
	events := &restoreEvents{app: a, spec: spec, asJSON: asJSON, said: map[string]bool{}}
	startsOver := spec.StartOver // the events reset it
	stop := a.showBackupProgress(events)
	status, err := a.repeatRestore(cmd, events, wait)
	stop()
	if err != nil && events.canCancel() {
		a.noteBackup("to return to the old cluster instead of trying again, run chatnode init --cancel")
	}
	interrupted := err != nil && cmd.Context().Err() != nil
	switch out := events.outcome; {
	case err != nil && asJSON && events.losses != nil:
		_ = cli.WriteJSON(a.Stdout, lossReport{events.losses}) // the first error matters more
		return err
	case err != nil && asJSON && events.findings != nil:
		_ = cli.WriteJSON(a.Stdout, recovered{Findings: events.findings})
		return err
	case interrupted && startsOver && spec.Begun:
		return chat.Plain("init", chat.Canceled, "the command was interrupted: run it again without --start-over to resume", err)
	case interrupted:
		return chat.Plain("init", chat.Canceled, "the command was interrupted: run it again to resume", err)
	case err != nil:
		return err
	case out != nil:
		if err := a.writeOutcome(spec, out, asJSON); err != nil {
			return err
		}
		events.repeatWarnings()
		return nil
	}
	return a.explainExisting(events, status)
}

// explainExisting ends a command whose node belongs to a cluster that the command has not seen being created.
func (a *app) explainExisting(events *restoreEvents, status *admin.ClusterReport) error {
	cluster := status.Cluster
	switch {
	case slices.Contains(events.abandoned, cluster):
		return chat.Plain("init", chat.Conflict, "the restore or recovery has been canceled, and the node has returned to cluster "+cluster, nil)
	case status.SpentAbandon != "":
		return chat.Plain("init", chat.Conflict, fmt.Sprintf("the node ignores cluster.abandon, because that attempt was canceled, so nothing was changed: "+
			"to begin another one, restart all nodes with --abandon %s", datadir.NextAttempt(status.SpentAbandon)), nil)
	case !datadir.RestoredWith(cluster, events.spec.Fingerprint()):
		return chat.Plain("init", chat.Conflict, fmt.Sprintf("the node has the data of cluster %s, so nothing was changed: "+
			"use nodes with empty data directories, or restart all nodes with --abandon %[1]s", cluster), nil)
	}
	if !events.spec.Begun { // an operator who follows the runbook again may have kept the previous value of cluster.abandon
		a.noteBackup(fmt.Sprintf("warning: this command has restored nothing, because an earlier one with the same options has created the running cluster; "+
			"if you meant to replace that cluster, restart all nodes with --abandon %s, and run this command again", cluster))
	}
	if events.asJSON {
		return cli.WriteJSON(a.Stdout, map[string]string{"cluster": cluster})
	}
	return a.Printf("cluster %s has already been created with these options; nothing was changed\n", cluster)
}

// repeatRestore returns the status of the node's cluster. That is nil if the events have an outcome that no status has confirmed.
func (a *app) repeatRestore(cmd *cobra.Command, events *restoreEvents, wait time.Duration) (*admin.ClusterReport, error) {
	for ctx, until := cmd.Context(), time.Now().Add(wait); ; {
		c, err := a.Connect(cmd)
		var report admin.ClusterReport
		if err == nil {
			err = c.Get(ctx, "/v1/admin/status", &report)
		}
		switch {
		case err == nil && report.Cluster == "":
			return nil, c.NotANode()
		case err == nil:
			return &report, nil
		case c != nil && events.outcome == nil && chat.CodeOf(err) == chat.Unavailable:
			if err := checkSecretsStayPrivate(ctx, c.Base, events.spec); err != nil {
				return nil, err
			}
			events.line.Reset()
			events.losses = nil
			done := events.done
			err = c.Download(ctx, node.RestorePath, events.spec, restoreSilence, events)
			if events.outcome != nil && events.spec.DryRun {
				return nil, nil
			}
			if events.done > done || events.outcome != nil {
				until = time.Now().Add(wait)
			}
			if err == nil && events.outcome == nil {
				err = chat.Plain("init", chat.Unavailable, "the node has stopped", nil)
			}
			if events.outcome != nil {
				continue
			}
		}
		// A node that joins a cluster between the two requests does not know the route. A missing backup has the same code.
		if code := chat.CodeOf(err); code != chat.Unavailable && code != chat.Timeout && (code != chat.NotFound || events.failed) || time.Now().After(until) {
			if events.outcome != nil {
				a.noteBackup("the data is complete, but this node does not serve the new cluster yet: " + humanize.Of(err))
				return nil, nil
			}
			return nil, err
		}
		events.failed = false
		if events.outcome == nil && ctx.Err() == nil {
			events.note("retrying: " + humanize.Of(err))
		}
		if !mono.Sleep(ctx, 5*initPause) {
			return nil, err
		}
	}
}

// restoreEvents receives the responses to the request.
type restoreEvents struct {
	app    *app
	spec   *rebuild.Spec
	asJSON bool

	line     bytes.Buffer // the incomplete last line
	progress atomic.Pointer[string]
	said     map[string]bool
	done     uint64 // the greatest [rebuild.Event.Done]
	failed   bool   // the current response reports a failure
	findings []rebuild.Finding
	losses   []rebuild.Loss // of the current response
	outcome  *rebuild.Outcome

	abandoned []string // see [rebuild.Event.Abandoned]
	canceled  *rebuild.Cancellation
	lastError string // the text of the latest failure that the node has reported
}

// canCancel reports whether a command that has failed should mention chatnode init --cancel.
func (e *restoreEvents) canCancel() bool {
	return len(e.abandoned) > 0 && !e.spec.RolledBack && !strings.Contains(e.lastError, "cancel")
}

// repeatWarnings ends the output with the outcome's warnings, where the operator looks before deleting the old data.
func (e *restoreEvents) repeatWarnings() {
	to := e.app.Stdout
	if e.asJSON {
		to = e.app.Stderr
	}
	for _, warning := range e.outcome.Warnings {
		fmt.Fprintln(to, "WARNING: "+humanize.Printable(warning))
	}
	switch {
	case len(e.outcome.Warnings) == 0 || len(e.abandoned) == 0 || e.spec.RolledBack:
	case e.spec.DryRun:
		fmt.Fprintln(to, "to return to the old cluster instead, run chatnode init --cancel")
	default:
		fmt.Fprintf(to, "check the new cluster before you remove cluster.abandon, which deletes the old data; "+rebuild.DiscardAdvice+"\n", e.outcome.Cluster)
	}
}

// String implements [fmt.Stringer] with the latest line of progress.
func (e *restoreEvents) String() string {
	if line := e.progress.Load(); line != nil {
		return humanize.Printable(*line)
	}
	return ""
}

func (e *restoreEvents) note(text string) {
	if !e.said[text] {
		e.said[text] = true
		e.app.noteBackup(text)
	}
}

// checkSecretsStayPrivate returns an error if a request to `base` would carry the backup's keys or credentials over a network without TLS.
func checkSecretsStayPrivate(ctx context.Context, base string, spec *rebuild.Spec) error {
	hasSecrets := len(spec.Identities) > 0 || spec.Env["AWS_SECRET_ACCESS_KEY"] != ""
	u, err := url.Parse(base)
	if err != nil || u.Scheme != "http" || !hasSecrets {
		return err
	}
	if isThisMachine(ctx, u.Hostname()) {
		return nil
	}
	return cli.UsageError("the backup's key or S3 credentials would be sent to " + u.Host + " without TLS: " +
		"run the command on that node, or reach it through a tunnel or with https")
}

// isThisMachine reports whether all addresses of a host are known to be local. A node may listen only on its private address.
func isThisMachine(ctx context.Context, host string) bool {
	own, _ := net.InterfaceAddrs() // without them, only loopback counts
	isRemote := func(ip net.IP) bool {
		isOwn := slices.ContainsFunc(own, func(a net.Addr) bool {
			network, ok := a.(*net.IPNet)
			return ok && network.IP.Equal(ip)
		})
		return !isOwn && !ip.IsLoopback() && !ip.IsUnspecified()
	}
	ips, err := net.DefaultResolver.LookupIP(ctx, "ip", host)
	return err == nil && !slices.ContainsFunc(ips, isRemote)
}

// Write implements [io.Writer]. It returns the failure that the node reports.
func (e *restoreEvents) Write(p []byte) (int, error) {
	for part := range bytes.Lines(p) {
		e.line.Write(part)
		if !bytes.HasSuffix(part, []byte("\n")) {
			break
		}
		var event rebuild.Event
		if err := json.Unmarshal(e.line.Bytes(), &event); err != nil {
			return 0, fmt.Errorf("read the node's progress: %w", err)
		}
		e.line.Reset()
		if err := e.handle(&event); err != nil {
			return 0, err
		}
	}
	return len(p), nil
}

func (e *restoreEvents) handle(event *rebuild.Event) error {
	switch {
	case event.Failure != nil:
		e.failed, e.lastError = true, event.Failure.Text
		return event.Failure.Err()
	case event.Outcome != nil:
		e.outcome = event.Outcome
	case event.Canceled != nil:
		e.canceled = event.Canceled
	case event.Abandoned != nil:
		e.abandoned = event.Abandoned
	case event.Begun:
		e.done, e.spec.StartOver, e.spec.Begun = max(e.done, 1), false, true
	case event.Note != "":
		e.note(event.Note)
	case event.Progress != "":
		e.progress.Store(&event.Progress)
		e.done = max(e.done, event.Done)
	case event.Losses != nil:
		e.losses = append(e.losses, event.Losses...)
		return e.app.writeLosses(event.Losses, e.asJSON)
	case event.Findings != nil && e.findings == nil:
		e.findings = event.Findings
		if !e.asJSON {
			return e.app.writeFindings(event.Findings, event.Outdated)
		}
	}
	return nil
}

func (a *app) writeOutcome(spec *rebuild.Spec, out *rebuild.Outcome, asJSON bool) error {
	a.noteBucket(&out.Report)
	if asJSON {
		return cli.WriteJSON(a.Stdout, out)
	}
	if spec.DryRun {
		return a.writeShares(spec, out)
	}
	if spec.Recover {
		a.writeRecovered(out.Of, out.Findings)
	} else {
		a.writeRestored(&restored{out.Report, out.Increments, out.DeletedAgain})
	}
	return a.writeNextSteps(&out.Report, fmt.Sprintf("created cluster %s on %d nodes (check with chatnode status)", out.Cluster, len(out.Nodes)))
}

func (a *app) writeShares(spec *rebuild.Spec, out *rebuild.Outcome) error {
	if !spec.Recover {
		fmt.Fprintf(a.Stdout, "backup %s of cluster %s would be restored%s: %s\n", out.Backup, out.Of, withIncrements(out.Increments), coverage(&out.Report))
	}
	rows := [][]string{{"NODE", "REPLICAS", "NEEDS", "FREE"}}
	for _, n := range out.Nodes {
		rows = append(rows, []string{string(n.Node), fmt.Sprint(n.Replicas), humanize.Bytes(int64(n.NeedBytes)), humanize.Bytes(int64(n.FreeBytes))})
	}
	if err := cli.Table(a.Stdout, rows...); err != nil {
		return err
	}
	for _, n := range out.Nodes {
		if needs := n.Needs.String(); needs != "" {
			fmt.Fprintf(a.Stdout, "%s needs: %s\n", n.Node, needs)
		}
		if n.FilesFreeBytes != nil {
			fmt.Fprintf(a.Stdout, "  the attachments go to files.dir, which has %s of the free space\n", humanize.Bytes(int64(*n.FilesFreeBytes)))
		}
	}
	return a.Printf("nothing was written\n")
}
