//go:build linux

package main

import (
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"time"
)

// kubelet runs the Pods of the namespace.
type kubelet struct {
	*host
	api *apiServer

	mu   sync.Mutex
	pods map[string]*pod // guarded by mu; by name, the latest pod that was started
}

func (k *kubelet) pod(name string) *pod {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.pods[name]
}

// watch starts and stops pods as the API server says.
func (k *kubelet) watch() {
	for range time.Tick(300 * time.Millisecond) {
		for _, manifest := range list[podManifest](k.api, core+"/pods") {
			meta := manifest.Metadata
			p := k.pod(meta.Name)
			switch known := p != nil && p.Metadata.UID == meta.UID; {
			case known && meta.DeletionTimestamp != nil:
				p.terminate(time.Duration(meta.DeletionGracePeriodSeconds) * time.Second)
			case !known && meta.DeletionTimestamp == nil:
				k.schedule(manifest)
			}
		}
	}
}

// schedule starts a pod if its claims can be used.
func (k *kubelet) schedule(manifest podManifest) {
	p := &pod{kubelet: k, podManifest: manifest, volumes: map[string]string{}, deleted: make(chan struct{})}
	for _, volume := range manifest.Spec.Volumes {
		if volume.PersistentVolumeClaim == nil {
			continue
		}
		var claim struct{ Metadata metadata }
		if k.api.get(core+"/persistentvolumeclaims/"+volume.PersistentVolumeClaim.ClaimName, &claim) != nil || claim.Metadata.DeletionTimestamp != nil {
			return
		}
		// A new claim of the same name is an empty file system.
		p.volumes[volume.Name] = filepath.Join(k.work, "volumes", claim.Metadata.Name+"-"+claim.Metadata.UID)
		check(os.MkdirAll(filepath.Join(p.volumes[volume.Name], "lost+found"), 0o755))
	}
	binding := object{"metadata": object{"name": manifest.Metadata.Name}, "target": object{"name": nodeName}}
	if k.api.call(http.MethodPost, p.path()+"/binding", binding, nil) != nil {
		return // it was deleted meanwhile
	}
	p.prepare()
	k.mu.Lock()
	defer k.mu.Unlock()
	k.pods[manifest.Metadata.Name] = p
	go p.run()
}
