package node

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"os"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admin/health"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/cmd/nexus/config"
)

// openProbe opens the address for balancers, if there is one. It comes first, so that a long start counts as alive.
func (n *Node) openProbe(c *config.Config) error {
	if c.HealthListen == "" {
		return nil
	}
	listener, err := n.env.Listen("tcp", c.HealthListen)
	if err != nil {
		return fmt.Errorf("listen on health.listen: %w", err)
	}
	n.probe, n.probeAddress = health.ServeProbe(listener), listener.Addr().String()
	if settings := c.OAuthSettings(); settings != nil {
		n.probe.Handle(api.OAuthMetadataPath, settings.ServeMetadata)
		n.probe.Handle(api.OAuthMetadataPath+"/", settings.ServeMetadata)
	}
	return nil
}

// observe starts what tells operators about an open node. close ends it.
func (n *Node) observe(ctx context.Context, c *config.Config) {
	ctx, n.stopObserving = context.WithCancel(ctx)
	if n.probe != nil {
		n.probe.Follow(func() bool { return ctx.Err() == nil && n.service.Ready().Ready && !n.joining() })
	}
	if c.Mode == config.ModeCluster {
		n.observing.Go(func() { n.service.Health().Watch(ctx) })
		n.observing.Go(func() { n.service.Health().SaveOperators(ctx) })
	}
}

// slowLog creates the slow-query log. It exists even while it is off, so that a reload can turn it on.
func (n *Node) slowLog(c *config.Config) *running.SlowLog {
	n.slow = running.NewSlowLog(n.logger, slowThreshold(c), c.Log.SlowQueryText)
	return n.slow
}

func slowThreshold(c *config.Config) time.Duration { return cmp.Or(c.Log.SlowQuery, running.Never) }

// hostOf returns a function that measures the system's limits and checks the secrets. What cannot be read stays zero.
func hostOf(c *config.Config, files nodeFiles, budget uint64) func() health.Host {
	return func() health.Host {
		host := health.Host{MemoryBytes: uint64(machineMemory()), BudgetBytes: budget, BoundBytes: processBound(budget)}
		host.MaxFiles = maxFiles()
		if open, err := os.ReadDir("/dev/fd"); err == nil {
			host.OpenFiles = uint64(len(open))
		}
		if c.HTTP.TLSCertFile != c.Peer.CertFile {
			if pair, err := tls.LoadX509KeyPair(c.HTTP.TLSCertFile, c.HTTP.TLSKeyFile); err == nil {
				host.ClientCertificate = pair.Leaf.NotAfter
			}
		}
		if err := files.checkSecrets(c); err != nil {
			host.SecretsError = err.Error()
		}
		return host
	}
}

// closeObservers comes first in close: without the reserve, nothing waits for a full disk any more.
func (n *Node) closeObservers() (err error) {
	if n.reserve != nil {
		err = n.reserve.Close()
	}
	if n.stopObserving != nil {
		n.stopObserving()
	}
	n.observing.Wait()
	return err
}
