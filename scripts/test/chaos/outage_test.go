//go:build system

package chaos

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

const (
	observability = "../../../docs/observability/"
	healthPort    = ":15480"
	// prometheusAddress is in the test's private network.
	prometheusAddress = "127.0.0.1:9090"
)

// awaitOutput repeats a command until its output, which begins with the exit code unless that is 0, matches.
func (f *faulted) awaitOutput(pattern string, arguments ...string) (text string) {
	f.t.Helper()
	for want := regexp.MustCompile("(?s)" + pattern); ; {
		now, err := f.c.Nexus(f.ctx, append(arguments, "-o", "table")...)
		if f.ctx.Err() != nil {
			f.t.Fatalf("nexus %s does not print %s:\n%s", arguments, pattern, text)
		}
		if text = now; err != nil {
			text = err.Error()
		}
		if want.MatchString(text) {
			return text
		}
		time.Sleep(250 * time.Millisecond)
	}
}

// get returns the body at a URL, or the error as text.
func get(target string) string {
	response, err := (&http.Client{Timeout: 10 * time.Second}).Get(target)
	if err != nil {
		return err.Error()
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return err.Error()
	}
	return string(body)
}

// TestHosts_Outage destroys two of three nodes, and looks at the survivor as an operator, a balancer and Prometheus do.
func TestHosts_Outage(t *testing.T) {
	if _, err := exec.LookPath("prometheus"); err != nil {
		t.Skip("SKIPPED: needs prometheus in PATH")
	}
	cluster.OnHosts(t, cluster.Options{Env: []string{"NEXUS_HEALTH_LISTEN=" + healthPort}}, func(c *cluster.Cluster) {
		f, survivor := newFaulted(t, c), c.Nodes[0]
		f.ctx = cluster.Within(t, 5*time.Minute)
		probe := "http://" + survivor.Host.IP() + healthPort
		f.startPrometheus()
		t.Log(f.awaitOutput(`^RESULT`, "doctor"))
		if word, firing := get(probe+"/ready"), f.firing(); word != "ready\n" || len(firing) > 0 {
			t.Errorf("a healthy cluster: the probe says %q, and %v fire", word, firing)
		}
		f.checkDashboard()
		f.must(c.Nodes[2].Kill())
		t.Log(f.awaitOutput(`^exit code 8.*2 of 3: another loss stops writes; next: n3 does not answer`, "cluster", "status"))
		f.awaitOutput(`^exit code 1.*failure +node +n3`, "upgrade", "check")
		f.must(c.Nodes[1].Kill())
		f.awaitAlerts("NexusNoLeader", "NexusNoSpareVoter", "NexusNodeDown", "NexusNodeStale", "NexusQuorumLost", "NexusVoterUnhealthy")
		t.Log(f.awaitOutput(`^exit code 1.*failure +quorum.*nexus cluster recover`, "doctor"))
		f.awaitOutput(`^exit code 8.*lacks node n`, "debug", filepath.Join(c.Dir, "debug.tar.gz"))
		if logged, err := survivor.Logged(`level=ERROR msg="no quorum`); !logged {
			t.Errorf("the lost quorum is not in the log (%v)", err)
		}
		f.kill(survivor)
		t.Log(f.awaitOutput(`^exit code 5.*stale.*1 of 3 voters: quorum is lost`, "cluster", "status"))
		if words := get(probe+"/health") + get(probe+"/ready"); words != "alive\nunready\n" {
			t.Errorf("the survivor's probes say %q", words)
		}
	})
}

// startPrometheus starts one with the manual's files, and waits until it has scraped all nodes.
func (f *faulted) startPrometheus() {
	dir := f.t.TempDir()
	f.must(os.CopyFS(dir, os.DirFS(observability)))
	settings, err := os.ReadFile(filepath.Join(dir, "prometheus.yml"))
	f.must(err)
	text := string(settings)
	for i, n := range f.c.Nodes {
		text = strings.Replace(text, fmt.Sprintf("10.0.0.%d:15474", i+1), n.HTTP, 1)
	}
	var made struct{ Key string }
	f.must(f.c.Client(f.c.Operator).Call(f.ctx, http.MethodPost, f.c.Nodes[0], "/admin/keys",
		map[string]any{"role": "operator", "name": "monitoring", "allowed_functions": []string{"metrics.read"}}, &made))
	f.must(errors.Join(os.WriteFile(filepath.Join(dir, "prometheus.yml"), []byte(text), 0o600),
		os.WriteFile(filepath.Join(dir, "monitoring.key"), []byte(made.Key), 0o600), os.Symlink(f.c.CAFile(), filepath.Join(dir, "ca.crt"))))
	server := cluster.Child("prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=data", "--web.listen-address="+prometheusAddress, "--log.level=error")
	server.Dir, server.Stderr = dir, os.Stderr
	f.must(server.Start())
	f.t.Cleanup(func() { _, _ = server.Process.Kill(), server.Wait() })
	f.must(cluster.Until(f.ctx, "three scraped nodes", func() (bool, error) {
		series, _ := promQL("count_over_time(nexus_build_info[1m]) > 1")
		return len(series) == len(f.c.Nodes), nil
	}))
}

type promSeries struct{ Metric map[string]string }

func promQL(expression string) ([]promSeries, error) {
	time.Sleep(100 * time.Millisecond) // callers poll
	var answer struct {
		Status string
		Data   struct{ Result []promSeries }
	}
	text := get("http://" + prometheusAddress + "/api/v1/query?query=" + url.QueryEscape(expression))
	if json.Unmarshal([]byte(text), &answer) != nil || answer.Status != "success" {
		return nil, fmt.Errorf("%s: %s", expression, text)
	}
	return answer.Data.Result, nil
}

func (f *faulted) firing() (names []string) {
	series, err := promQL(`count by (alertname) (ALERTS{alertstate="firing"})`)
	f.must(err)
	for _, one := range series {
		names = append(names, one.Metric["alertname"])
	}
	slices.Sort(names)
	return names
}

// awaitAlerts waits until exactly these alerts fire.
func (f *faulted) awaitAlerts(want ...string) {
	began, seen := time.Now(), map[string]bool{}
	f.must(cluster.Until(f.ctx, fmt.Sprint(want), func() (bool, error) {
		now := f.firing()
		for _, name := range now {
			if !seen[name] {
				seen[name] = true
				f.t.Logf("%s fires after %v", name, time.Since(began).Round(time.Second))
			}
		}
		return slices.Equal(now, want), nil
	}))
}

// checkDashboard runs the query of every panel, which must find something.
func (f *faulted) checkDashboard() {
	var dashboard struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	text, err := os.ReadFile(observability + "dashboard.json")
	f.must(errors.Join(err, json.Unmarshal(text, &dashboard)))
	for _, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			f.must(cluster.Until(f.ctx, "data for "+target.Expr, func() (bool, error) {
				series, err := promQL(strings.NewReplacer("$job", "nexus", "$__rate_interval", "1m").Replace(target.Expr))
				return len(series) > 0, err
			}))
		}
	}
}

// TestHosts_Clocks sets one clock off under writers, and then all of them to the last days of the certificates.
func TestHosts_Clocks(t *testing.T) {
	cluster.OnHosts(t, cluster.Options{Variant: cluster.Variant{Clock: true}}, func(c *cluster.Cluster) {
		f := newFaulted(t, c)
		off := func(ahead time.Duration) hostFault {
			return hostFault{inject: func(f *faulted, n *cluster.Node) {
				n.SetClock(ahead)
				f.kill(n)
				f.awaitOutput(`failure +clocks +`+n.Name, "doctor")
				f.must(cluster.Until(f.ctx, n.Name+" to lead and give that up", func() (bool, error) {
					_ = c.TransferAny(f.ctx, n, n) // it may be over before the answer
					return n.Logged("off the voters' median")
				}))
				n.SetClock(0)
				f.kill(n)
			}}
		}
		f.underWriters(off(time.Hour), off(-time.Minute))
		t.Logf("%d acknowledged writes, none lost or doubled", f.total)
		status, err := c.Status(f.ctx, c.Nodes[0])
		f.must(err)
		for _, n := range c.Nodes {
			n.SetClock(time.Duration(status.Nodes[0].CertificateDays-3) * 24 * time.Hour)
		}
		f.kill(c.Nodes...)
		f.awaitOutput(` 3 days.*tolerates 1 failure`, "cluster", "status")
		f.awaitOutput(`failure +certificates +n1 .*nexus cluster renew`, "doctor")
	})
}

// TestHosts_RollingRestart takes the steps of the manual's loop under writers.
func TestHosts_RollingRestart(t *testing.T) {
	cluster.OnHosts(t, cluster.Options{}, func(c *cluster.Cluster) {
		f := newFaulted(t, c)
		f.underWriters(hostFault{inject: func(f *faulted, _ *cluster.Node) {
			for _, n := range c.Nodes {
				_, err := c.Nexus(f.ctx, "upgrade", "check", "--wait", "5m")
				f.must(err)
				f.must(errors.Join(n.Stop(f.ctx), n.Start()))
			}
		}})
		f.report(t, nil)
	})
}
