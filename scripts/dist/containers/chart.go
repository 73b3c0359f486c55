//go:build linux

package main

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
)

// scenario takes one release through its life, under a writer.
type scenario struct {
	*release
	writer *writer
	ids    map[string]string // of the members after the last step, by name
}

func checkChart(h *host, crd string) {
	k := &kubelet{host: h, pods: map[string]*pod{}}
	s := &scenario{release: &release{kubelet: k, name: "nexus", secret: "nexus"}}
	step("etcd, kube-apiserver and kube-controller-manager", func() { k.api = startControlPlane(h) })
	go k.watch()
	ctx, cancel := context.WithCancel(context.Background())
	var services sync.WaitGroup
	defer services.Wait() // the next scenario has other names
	defer cancel()
	services.Go(func() { serveServices(ctx, h, k.api) })
	step("helm lint, and values that are refused or accepted", checkValues)
	step("helm install", func() { s.install(crd) })
	first := s.secrets()
	require(!strings.Contains(run("helm", "get", "manifest", s.name), "kind: Secret"), "a rollback would write the Secret")
	step("all pods are deleted", s.restartAll)
	step("all pods crash, and return at other addresses", s.crashAll)
	step("scale to five", s.scaleUp)
	step("scale to three", s.scaleDown)
	step("scale to five, with the old volumes", s.scaleUp)
	step("scale to three, with a crashed pod", s.scaleDownCrashed)
	step("scale to five, with the volume of the crashed pod", s.scaleUp)
	step("scale to three", s.scaleDown)
	step("rolling upgrade", s.upgrade)
	step("a pod restarts while it may not read the StatefulSet", s.restartForbidden)
	step("pod 1 loses its volume", func() { s.replace(1); s.settle(3, true, 1) })
	step("pod 0 loses its volume", func() { s.replace(0); s.settle(3, true, 0) })
	step("helm uninstall, and install on the old volumes", s.reinstall)
	require(maps.EqualFunc(first, s.secrets(), bytes.Equal), "the Secret has changed")
	step("the CA's certificate is renewed", s.renew)
	step("pod 0 loses its volume while all are down, and starts alone", s.loseFirstWhileDown)
	step("two of three volumes are lost", s.recover)
	s.writer.stop()
	checkRestore(s.release, s.writer.sofar())
	checkClientTLS(k)
	checkBucket(k)
}

// settle waits for n members, of which exactly the given ones are new, and checks all writes on each. If available is set, no
// write may have failed.
func (s *scenario) settle(n int, available bool, fresh ...int) {
	ids := s.awaitMembers(n)
	s.requireChanged(s.ids, ids, fresh...)
	s.ids = ids
	s.writer.summarize(available)
	s.requireData(n, s.writer.sofar())
}

func (s *scenario) members(n int) (pods []*pod) {
	for ordinal := range n {
		pods = append(pods, s.member(ordinal))
	}
	return pods
}

func (s *scenario) install(crd string) {
	if crd != "" {
		run("kubectl", "create", "--filename", crd)
		run("kubectl", "wait", "--for=condition=Established", "--filename", crd)
	}
	s.apply("resources.limits.memory=2Gi", "resources.requests.memory=2Gi", fmt.Sprint("serviceMonitor.enabled=", crd != ""),
		"backup.existingClaim="+createClaim(s.api, "backups"))
	s.awaitMembers(3)
	s.createTenant()
	s.writer = startWriter(s.client(s.name+domain, s.tenantKey))
	s.settle(3, true, 0, 1, 2)
	for _, p := range s.members(3) {
		require(p.restarts.Load() == 0, "%s was restarted", p.Metadata.Name)
		s.awaitLog(p, fmt.Sprint(`"budget_bytes":`, 1<<30))
		_, err := os.Stat(filepath.Join(p.volumes["data"], "node", "node.key"))
		require(os.IsNotExist(err), "the node's key is on the data volume")
	}
	_, err := s.client(s.name+domain, string(s.secrets()["metrics.key"])).Cluster().Status(context.Background())
	require(err != nil && strings.Contains(err.Error(), "cluster.read"), "the key for metrics is not limited to them: %v", err)
	if crd == "" {
		fmt.Println("   the ServiceMonitor is not checked: -servicemonitor-crd is not given")
		return
	}
	kubectlWith(run("helm", s.withValues("template", "other", chartDir)...), "create", "--dry-run=server", "--validate=strict")
	require(s.scrape() == 3, "the ServiceMonitor does not select each pod once")
}

func createClaim(api *apiServer, name string) string {
	check(api.call(http.MethodPost, core+"/persistentvolumeclaims", object{"metadata": object{"name": name}, "spec": object{
		"accessModes": []string{"ReadWriteMany"}, "resources": object{"requests": object{"storage": "1Gi"}},
	}}, nil))
	return name
}

func (s *scenario) restartAll() {
	old := s.members(3)
	evict := func(ordinal int) error {
		return s.api.call(http.MethodPost, old[ordinal].path()+"/eviction",
			object{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": object{"name": s.podName(ordinal)}}, nil)
	}
	check(evict(0))
	err := evict(1)
	require(err != nil && strings.Contains(err.Error(), "disruption budget"), "a second eviction was not refused: %v", err)
	run("kubectl", "delete", "pod", s.podName(1), s.podName(2), "--wait=false")
	s.awaitReplaced(old...)
	s.settle(3, false)
}

func (s *scenario) crashAll() {
	old := s.members(3)
	for _, p := range old {
		p.crash()
	}
	s.awaitReplaced(old...)
	s.settle(3, false)
}

func (s *scenario) scaleUp() {
	old := s.members(3)
	s.apply("replicas=5")
	s.settle(5, true, 3, 4)
	for ordinal, p := range old {
		require(s.member(ordinal) == p, "scaling replaced %s", p.Metadata.Name)
	}
}

func (s *scenario) scaleDown() {
	leaving := s.members(5)[3:]
	must(s.member(0).exec("nexus", "cluster", "transfer-leader", s.podName(4)))
	s.apply("replicas=3")
	s.settle(3, true)
	for _, p := range leaving {
		s.awaitLog(p, "it was removed from the cluster") // so it still ran, and was drained
	}
}

// scaleDownCrashed leaves a volume whose node does not know that it was removed. The next scaling meets it.
func (s *scenario) scaleDownCrashed() {
	s.member(4).failing.Store(true)
	check(s.member(4).process.Load().Process.Kill())
	s.apply("replicas=3")
	s.settle(3, true)
}

func (s *scenario) upgrade() {
	old := s.members(3)
	must(old[0].exec("nexus", "upgrade", "check", "--wait=1m"))
	s.apply("image.tag=next", "settings.log.slow_query=2s")
	s.awaitReplaced(old...)
	s.settle(3, true)
	must(s.member(0).exec("nexus", "upgrade", "finalize"))
}

func (s *scenario) restartForbidden() {
	old := s.member(2)
	run("kubectl", "delete", "rolebinding", s.name)
	run("kubectl", "delete", "pod", s.podName(2))
	s.awaitLog(old, "this node stays a member")
	s.awaitReplaced(old)
	s.settle(3, true)
	s.apply()
}

func (s *scenario) reinstall() {
	run("helm", "uninstall", s.name)
	s.awaitNoPods()
	s.apply()
	s.settle(3, false)
}

func (s *scenario) renew() {
	dir := must(os.MkdirTemp(s.work, "secrets-"))
	for _, name := range []string{"ca.crt", "ca.key"} {
		check(os.WriteFile(filepath.Join(dir, name), s.secrets()[name], 0o600))
	}
	const days = 5000
	run(s.image.binary, "cluster", "secrets", "--data", dir, "--renew", fmt.Sprint(days*24, "h"))
	patch := object{"data": object{"ca.crt": must(os.ReadFile(filepath.Join(dir, "ca.crt")))}}
	check(s.api.call(http.MethodPatch, core+"/secrets/"+s.secret, patch, nil))
	await("the new certificate", func() error {
		status, err := s.status()
		for _, m := range status.Nodes {
			if m.AuthorityDays == nil || *m.AuthorityDays < days-1 {
				return fmt.Errorf("%s does not have it", m.Name)
			}
		}
		return err
	})
	s.settle(3, true) // the writer still trusts the old certificate
}

func (s *scenario) loseFirstWhileDown() {
	old := s.member(0)
	s.scale(0)
	run("kubectl", "delete", "pvc", "data-"+s.podName(0))
	s.scale(1)
	s.awaitReplaced(old)
	s.awaitLog(s.member(0), "bootstrap is waiting for")
	s.scale(3)
	s.settle(3, false, 0)
	require(!strings.Contains(s.member(0).log(), "cluster bootstrapped"), "pod 0 created a cluster")
}

// recover follows the manual. The writer pauses first, since a survivor only has what reached it.
func (s *scenario) recover() {
	clusterID, old := must(s.status()).ClusterID, s.member(1)
	s.writer.paused.Lock()
	s.requireData(3, s.writer.sofar())
	s.scale(0)
	s.writer.paused.Unlock()
	run("kubectl", "delete", "pvc", "data-"+s.podName(0), "data-"+s.podName(2))
	kubectlWith(run("helm", s.withValues("template", s.name, chartDir, "--show-only=templates/recover.yaml", "--set=recoverPod="+s.podName(1))...), "create")
	s.awaitReplaced(old)
	must(fmt.Fprintln(s.member(1).input, clusterID))
	s.awaitLog(s.member(1), "recovered;")
	run("kubectl", "delete", "pod", s.podName(1))
	s.scale(3)
	s.settle(3, false, 0, 2)
}

// checkRestore installs a second release from a backup of the first, with secrets from the command line.
func checkRestore(first *release, writes []int64) {
	r := &release{kubelet: first.kubelet, name: "nexus-restored", secret: "restored", tenantKey: first.tenantKey}
	var ids map[string]string
	settle := func(n int, fresh ...int) {
		now := r.awaitMembers(n)
		r.requireChanged(ids, now, fresh...)
		r.requireData(n, writes)
		ids = now
	}
	step("a backup is restored into a new release with an existing Secret", func() {
		must(first.member(0).exec("nexus", "backup", "create", "/backups/first.nxb"))
		run("helm", "uninstall", first.name)
		dir := filepath.Join(r.work, "restored-secrets")
		run(r.image.binary, "cluster", "secrets", "--data", dir)
		run("kubectl", "create", "secret", "generic", r.secret, "--from-file", dir)
		r.apply("existingSecret="+r.secret, "backup.existingClaim=backups", "restore.source=/backups/first.nxb")
		settle(3, 0, 1, 2)
		must(r.client(r.name+domain, r.tenantKey).Query(context.Background(), "CREATE (:Write {n: -1})", nil))
		writes = append(writes, -1) // a second restore would lose it
	})
	step("scale to one", func() { r.apply("replicas=1"); settle(1) })
	step("kubectl scale to three", func() { r.scale(3); settle(3, 1, 2) })
	step("pod 0, the only one that Helm knows of, loses its volume", func() { r.replace(0); settle(3, 0) })
	run("helm", "uninstall", r.name)
	r.awaitNoPods()
}
