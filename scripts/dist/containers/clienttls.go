//go:build linux

package main

import (
	"crypto/tls"
	"os/exec"
	"strings"

	"github.com/hivellm/nexus/raft/peer"
)

// checkClientTLS runs a release of one pod with a certificate of the operator's, and then without TLS.
func checkClientTLS(k *kubelet) {
	r := &release{kubelet: k, name: "nexus-own"}
	step("a certificate for clients from another CA is used, and replaced", func() {
		publish := func() (trusted *tls.Config) {
			authority := must(peer.NewAuthority("clients"))
			certificate, key, err := authority.Issue("server", []string{r.name + domain, "*." + r.name + "-peers" + domain})
			check(err)
			kubectlWith(jsonText(object{
				"apiVersion": "v1", "kind": "Secret", "type": "kubernetes.io/tls", "metadata": object{"name": "own"},
				"data": object{"tls.crt": certificate, "tls.key": key, "ca.crt": authority.CertificatePEM()},
			}), "apply")
			return trusting(authority.CertificatePEM())
		}
		served := func(trusted *tls.Config) {
			for _, port := range []string{":15474", ":15478"} {
				await("the certificate", func() error {
					connection, err := tls.Dial("tcp", r.name+domain+port, trusted)
					if err == nil {
						connection.Close()
					}
					return err
				})
			}
			must(r.member(0).exec("nexus", "tenant", "ls"))
		}
		trusted := publish()
		r.apply("replicas=1", "tls.existingSecret=own")
		served(trusted)
		served(publish())
		require(r.member(0).restarts.Load() == 0, "the pod was restarted")
	})
	step("without TLS for clients", func() {
		old := r.member(0)
		r.apply("tls.existingSecret=", "tls.enabled=false")
		r.awaitReplaced(old)
		must(r.member(0).exec("nexus", "cluster", "status", "--wait=1m", "--addr=http://"+r.name+":15474"))
	})
	step("new secrets are not generated for old volumes", func() {
		run("helm", "uninstall", r.name)
		r.awaitNoPods()
		run("kubectl", "delete", "secret", r.name)
		_, err := output(exec.Command("helm", "install", r.name, chartDir))
		require(err != nil && strings.Contains(err.Error(), "restore the Secret"), "the install was not refused: %v", err)
	})
}
