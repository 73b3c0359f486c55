//go:build linux

package main

import (
	"bytes"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path/filepath"
)

// mountVolumes creates the pod's volumes, with the group of fsGroup.
func (p *pod) mountVolumes() {
	for _, v := range p.Spec.Volumes {
		if v.PersistentVolumeClaim == nil {
			p.volumes[v.Name] = filepath.Join(p.sandbox.dir, "volume-"+v.Name)
			check(os.Mkdir(p.volumes[v.Name], 0o755))
		}
		dir, mode := p.volumes[v.Name], fs.FileMode(0o755)
		switch {
		case v.EmptyDir != nil:
			mode = 0o777
		case v.Projected != nil:
			p.project(dir, p.serviceAccount(), v.Projected.DefaultMode)
		default:
			require(v.Secret != nil || v.PersistentVolumeClaim != nil, "the type of volume %s is not supported", v.Name)
		}
		if group := p.Spec.SecurityContext.FSGroup; group != 0 {
			check(os.Chown(dir, 0, group))
			mode |= 0o070 | fs.ModeSetgid
		}
		check(os.Chmod(dir, mode))
	}
	p.syncSecrets()
}

func (p *pod) serviceAccount() map[string][]byte {
	var token struct{ Status struct{ Token string } }
	check(p.api.call(http.MethodPost, core+"/serviceaccounts/"+p.Spec.ServiceAccountName+"/token", object{"spec": object{
		"boundObjectRef": object{"apiVersion": "v1", "kind": "Pod", "name": p.Metadata.Name, "uid": p.Metadata.UID},
	}}, &token))
	files := must(p.api.data("configmaps", "kube-root-ca.crt"))
	files["token"], files["namespace"] = []byte(token.Status.Token), []byte(p.Metadata.Namespace)
	return files
}

// syncSecrets brings the volumes of Secrets up to date.
func (p *pod) syncSecrets() {
	for _, v := range p.Spec.Volumes {
		if v.Secret == nil {
			continue
		}
		files, err := p.api.data("secrets", v.Secret.SecretName)
		if err != nil {
			require(p.projected[v.Name] != nil, "mount %s: %v", v.Name, err)
			continue
		}
		if all := files; len(v.Secret.Items) > 0 {
			files = map[string][]byte{}
			for _, item := range v.Secret.Items {
				files[item.Path] = all[item.Key]
			}
		}
		if !maps.EqualFunc(files, p.projected[v.Name], bytes.Equal) {
			p.project(p.volumes[v.Name], files, v.Secret.DefaultMode)
			p.projected[v.Name] = files
		}
	}
}

// project lays out files as a kubelet does: each is a link through the link "..data" into a directory that root owns, and an
// update replaces "..data".
func (p *pod) project(dir string, files map[string][]byte, mode uint32) {
	version, group := must(os.MkdirTemp(dir, "..version-")), p.Spec.SecurityContext.FSGroup
	check(os.Chmod(version, 0o755))
	if group != 0 {
		mode |= 0o440
	}
	for name, content := range files {
		check(os.WriteFile(filepath.Join(version, name), content, fs.FileMode(mode)))
		check(os.Chown(filepath.Join(version, name), 0, group))
	}
	check(os.Symlink(filepath.Base(version), filepath.Join(dir, "..data_tmp")))
	check(os.Rename(filepath.Join(dir, "..data_tmp"), filepath.Join(dir, "..data")))
	for name := range files {
		if err := os.Symlink(filepath.Join("..data", name), filepath.Join(dir, name)); !os.IsExist(err) {
			check(err)
		}
	}
}
