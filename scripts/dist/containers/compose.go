//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/hivellm/nexus/api/client"
	"github.com/hivellm/nexus/api/types"
)

// composeService is a service as "docker-compose config" prints it.
type composeService struct {
	Entrypoint, Command, Profiles, Tmpfs []string
	Environment                          map[string]string
	ReadOnly                             bool                                  `json:"read_only"`
	DependsOn                            map[string]struct{ Condition string } `json:"depends_on"`
	Volumes                              []composeVolume
}

type composeVolume struct {
	Source, Target string
	ReadOnly       bool `json:"read_only"`
}

// project runs the services of a compose file.
type project struct {
	*host
	Services map[string]composeService
	stops    []func()
}

func checkCompose(h *host) {
	p := &project{host: h}
	check(json.Unmarshal([]byte(run("docker-compose", "--file", "scripts/dist/compose.yaml", "--profile", "tools", "config", "--format", "json")), p))
	var w *writer
	var tenant *client.Client
	settle := func() {
		await("three voters", func() error {
			var status types.Cluster
			printed, err := p.runOnce("operator")
			if err == nil {
				err = json.Unmarshal([]byte(printed), &status)
			}
			return expect(err == nil && len(status.Nodes) == 3 && status.FailuresTolerated == 1, "%s %v", printed, err)
		})
		if w != nil {
			w.summarize(false)
			requireWrites(tenant, w.sofar())
		}
	}
	step("compose up", func() {
		p.up()
		settle()
		must(p.runOnce("operator", "tenant", "create", "shop", "--plan", "enterprise"))
		var made struct{ Key string }
		check(json.Unmarshal([]byte(must(p.runOnce("operator", "key", "create", "--name", "web", "--tenant", "shop"))), &made))
		tenant = must(client.New(client.Config{Endpoints: []string{"http://n1:15474", "http://n2:15474", "http://n3:15474"}, APIKey: made.Key}))
		w = startWriter(tenant)
		settle()
	})
	step("compose down, and up at other addresses", func() { p.down(); p.up(); settle() })
	step("compose down, n1 loses its volume, up", func() {
		p.down()
		check(os.RemoveAll(p.volume("n1")))
		p.up()
		settle()
	})
	w.stop()
	p.down()
	step("a standalone node from variables alone", p.standalone)
}

// volume returns the directory of a named volume. Docker gives a new one the owner of the image's /data.
func (p *project) volume(name string) string {
	dir := filepath.Join(p.work, "compose-"+name)
	if os.Mkdir(dir, 0o700) == nil {
		check(os.Chown(dir, p.image.user, p.image.group))
	}
	return dir
}

// create returns the command of a service's container, and gives it the service's name in DNS.
func (p *project) create(name string, arguments []string) (*exec.Cmd, sandbox) {
	service, s := p.Services[name], p.newSandbox(name, "")
	if arguments == nil {
		arguments = service.Command
	}
	c := container{Hostname: name, Args: p.image.commandLine(service.Entrypoint, arguments), User: p.image.user, Group: p.image.group, ReadOnlyRoot: service.ReadOnly}
	for key, value := range service.Environment {
		c.Env = append(c.Env, key+"="+value)
	}
	for _, v := range service.Volumes {
		c.Mounts = append(c.Mounts, mount{p.volume(v.Source), v.Target, v.ReadOnly})
	}
	for _, target := range service.Tmpfs {
		dir := must(os.MkdirTemp(s.dir, "tmpfs-"))
		check(os.Chmod(dir, 0o777))
		c.Mounts = append(c.Mounts, mount{dir, target, false})
	}
	names := maps.Clone(*p.names.Load())
	names[name] = s.ip
	p.names.Store(&names)
	return p.command(s, c), s
}

// runOnce is "docker compose run --rm".
func (p *project) runOnce(name string, arguments ...string) (string, error) {
	command, s := p.create(name, arguments)
	defer s.remove()
	return output(command)
}

// up runs the services that others wait for to their end, and then starts the others.
func (p *project) up() {
	completed := map[string]bool{}
	for _, service := range p.Services {
		for name, dependency := range service.DependsOn {
			require(dependency.Condition == "service_completed_successfully", "the condition %s is not supported", dependency.Condition)
			if !completed[name] {
				must(p.runOnce(name))
				completed[name] = true
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(p.Services)) {
		if completed[name] || len(p.Services[name].Profiles) > 0 {
			continue
		}
		command, s := p.create(name, nil)
		ended := start(command, filepath.Join(s.dir, "log"))
		p.stops = append(p.stops, func() {
			check(command.Process.Signal(syscall.SIGTERM))
			<-ended
			require(command.ProcessState.Success(), "%s ended with %s", name, command.ProcessState)
			s.remove()
		})
	}
}

func (p *project) down() {
	for _, stop := range p.stops {
		stop()
	}
	p.stops = nil
}

// standalone runs the image's own command with the variables of docs/DEPLOYMENT_GUIDE.md, and with those of a Service named nexus.
func (p *project) standalone() {
	p.Services = map[string]composeService{"single": {
		ReadOnly: true, Volumes: []composeVolume{{Source: "single", Target: "/data"}},
		Environment: map[string]string{
			"NEXUS_MODE": "standalone", "NEXUS_DATA_DIR": "/data", "NEXUS_HTTP_LISTEN": ":15474", "NEXUS_HTTP_INSECURE": "true",
			"NEXUS_SERVICE_HOST": "10.96.0.9", "NEXUS_PORT": "tcp://10.96.0.9:15474",
		},
	}}
	var writes []int64
	for n := range int64(2) {
		p.up()
		await("the node", func() error {
			key, err := os.ReadFile(filepath.Join(p.volume("single"), "default.key"))
			if err != nil {
				return err
			}
			c := must(client.New(client.Config{Endpoints: []string{"http://single:15474"}, APIKey: strings.TrimSpace(string(key))}))
			defer c.Close()
			must(c.Query(context.Background(), fmt.Sprintf("CREATE (:Write {n: %d})", n), nil))
			writes = append(writes, n)
			requireWrites(c, writes)
			return nil
		})
		p.down()
	}
}
