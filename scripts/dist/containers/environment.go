//go:build linux

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// variableReference matches $(NAME), which a kubelet replaces by a variable that is defined earlier.
var variableReference = regexp.MustCompile(`\$\((\w+)\)`)

// container resolves a container's variables, arguments and mounts, as a kubelet does at each start.
func (p *pod) container(m containerManifest) container {
	variables := p.serviceVariables()
	expand := func(text string) string {
		return variableReference.ReplaceAllStringFunc(text, func(reference string) string {
			if value, defined := variables[reference[2:len(reference)-1]]; defined {
				return value
			}
			return reference
		})
	}
	for _, source := range m.EnvFrom {
		for name, value := range must(p.api.data("secrets", source.SecretRef.Name)) {
			variables[name] = string(value)
		}
	}
	fields := map[string]string{"metadata.name": p.Metadata.Name, "metadata.namespace": p.Metadata.Namespace, "status.podIP": p.sandbox.ip}
	for _, v := range m.Env {
		switch from := v.ValueFrom; {
		case from == nil:
			variables[v.Name] = expand(v.Value)
		case from.FieldRef != nil:
			variables[v.Name] = fields[from.FieldRef.FieldPath]
		case from.ConfigMapKeyRef != nil:
			variables[v.Name] = string(must(p.api.data("configmaps", from.ConfigMapKeyRef.Name))[from.ConfigMapKeyRef.Key])
		default:
			require(from.SecretKeyRef != nil, "the source of variable %s is not supported", v.Name)
			variables[v.Name] = string(must(p.api.data("secrets", from.SecretKeyRef.Name))[from.SecretKeyRef.Key])
		}
	}
	security := p.Spec.SecurityContext
	c := container{
		Hostname: p.Metadata.Name, User: security.RunAsUser, Group: security.RunAsGroup, Groups: []int{security.FSGroup},
		ReadOnlyRoot: m.SecurityContext.ReadOnlyRootFilesystem,
		Mounts:       []mount{{filepath.Join(p.sandbox.dir, "hosts"), "/etc/hosts", false}, p.memoryLimit(m)},
	}
	for _, argument := range p.image.commandLine(m.Command, m.Args) {
		c.Args = append(c.Args, expand(argument))
	}
	for name, value := range variables {
		c.Env = append(c.Env, name+"="+value)
	}
	for _, v := range m.VolumeMounts {
		c.Mounts = append(c.Mounts, mount{p.volumes[v.Name], v.MountPath, v.ReadOnly})
	}
	return c
}

// serviceVariables returns those of the API server. The chart must turn off those of other Services.
func (p *pod) serviceVariables() map[string]string {
	require(!p.Spec.EnableServiceLinks, "pod %s would get the variables of Services, such as NEXUS_PORT", p.Metadata.Name)
	return map[string]string{"KUBERNETES_SERVICE_HOST": apiServiceIP, "KUBERNETES_SERVICE_PORT": "443"}
}

// memoryLimit returns the file in which a container reads its limit. Nothing enforces it.
func (p *pod) memoryLimit(m containerManifest) mount {
	gibibytes := must(strconv.Atoi(strings.TrimSuffix(m.Resources.Limits.Memory, "Gi")))
	file := filepath.Join(p.sandbox.dir, "memory.max")
	check(os.WriteFile(file, fmt.Appendln(nil, gibibytes<<30), 0o644))
	return mount{file, "/sys/fs/cgroup/memory.max", true}
}
