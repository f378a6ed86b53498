package admin

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node/admin"
)

const (
	certsPath = "/v1/admin/certs"
	certsPoll = 200 * time.Millisecond
)

func (a *app) certsCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "certs",
		Short: "Show or manage mutual TLS between nodes",
		Long: `Show whether the nodes use mutual TLS with each other. A new cluster uses it by
default: the cluster has its own certificate authority (CA), and nodes and
front-ends obtain and renew their certificates automatically.`,
		Example: "  chatnode cluster certs",
		Args:    cobra.NoArgs,
	}
	asJSON := cmd.Flags().Bool("json", false, "print the result as JSON")
	cmd.AddCommand(
		a.certsChange("enable", "Enable mutual TLS between nodes without downtime",
			`Enable mutual TLS in a running cluster that does not use it yet. The cluster
creates a certificate authority (CA). All nodes and front-ends then obtain
certificates, switch to TLS and reject plaintext connections. Finally, the CA is
rotated once, because its first key was replicated in plaintext. You cannot turn
mutual TLS off again.`),
		a.certsChange("rotate-ca", "Replace the certificate authority and all certificates",
			`Replace the cluster's certificate authority (CA) without downtime. All nodes and
front-ends first trust the new CA, then obtain new certificates, and finally
stop trusting the old CA. Rotate the CA after removing a node whose disk may be
compromised, because that disk may contain the CA's private key.`),
	)
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, _ []string) error {
		var now admin.Certificates
		if err := c.Get(ctx, certsPath, &now); err != nil {
			return err
		}
		if *asJSON {
			return cli.WriteJSON(a.Stdout, now)
		}
		return a.Printf("%s\n", certsText(now))
	})
}

func (a *app) certsChange(verb, short, long string) *cobra.Command {
	cmd := &cobra.Command{
		Use: verb, Short: short, Example: "  chatnode cluster certs " + verb + " --wait 5m", Args: cobra.NoArgs,
		Long: long + "\n\n" + `Each step waits for every node, so restart or remove any node that is down. The
cluster continues the change even if this command exits.`,
	}
	wait := cmd.Flags().Duration("wait", 2*time.Minute, "how long to wait for the change to complete (0 = do not wait)")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, _ []string) error {
		var change admin.CertificatesChange
		if err := c.Post(ctx, certsPath+"/"+verb, struct{}{}, &change); err != nil {
			return err
		}
		if change.Version == 0 {
			return c.NotANode()
		}
		if *wait <= 0 {
			return a.Printf("the change has started; run chatnode cluster certs to see its progress\n")
		}
		return a.awaitCerts(ctx, c, change.Version, time.Now().Add(*wait))
	})
}

func (a *app) awaitCerts(ctx context.Context, c *adminclient.Client, version uint64, until time.Time) error {
	for {
		var now admin.Certificates
		if err := c.Get(ctx, certsPath, &now); err != nil {
			return fmt.Errorf("%w; the certificate change continues in the background: run chatnode cluster certs to see its progress", err)
		}
		if now.Version >= version && now.State == admin.PeerTLSOn && len(now.WaitsFor) == 0 {
			return a.Printf("%s\n", certsText(now))
		}
		if time.Now().After(until) || !mono.Sleep(ctx, certsPoll) {
			return fmt.Errorf("%s; the certificate change continues automatically once these nodes are running or removed", certsText(now))
		}
	}
}

func certsText(c admin.Certificates) string {
	authorities := strings.Join(c.Authorities, " with ")
	text := map[string]string{
		admin.PeerTLSOff:      "the nodes do not use TLS with each other: run chatnode cluster certs enable to turn it on",
		admin.PeerTLSOperator: "the nodes use mutual TLS with operator-provided certificates (tls.peer_cert)",
		admin.PeerTLSEnabling: "the nodes are switching to mutual TLS",
		admin.PeerTLSRotating: "the nodes use mutual TLS and are replacing certificate authority " + authorities,
		admin.PeerTLSOn:       "the nodes use mutual TLS with certificates issued by the cluster CA " + authorities,
	}[c.State]
	switch waiting := len(c.WaitsFor); {
	case waiting > fullNodesMax:
		text += fmt.Sprintf("; waiting for confirmation from %s and %d more", strings.Trim(fmt.Sprint(c.WaitsFor[:rowsMax]), "[]"), waiting-rowsMax)
	case waiting > 0:
		text += "; waiting for confirmation from " + strings.Trim(fmt.Sprint(c.WaitsFor), "[]")
	}
	return cli.OneLine(cli.OrDash(text))
}
