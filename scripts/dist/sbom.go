package main

import (
	"crypto/sha256"
	"debug/buildinfo"
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"time"
)

type object = map[string]any

// sbom returns a CycloneDX 1.6 document of the modules that the linker recorded in a binary.
func (r *release) sbom(info *buildinfo.BuildInfo, binary []byte) ([]byte, error) {
	components := []object{component("library", "stdlib", strings.TrimPrefix(info.GoVersion, "go"))}
	for _, module := range info.Deps {
		library := component("library", module.Path, module.Version)
		library["properties"] = []object{{"name": "go:sum", "value": module.Sum}}
		components = append(components, library)
	}
	program := component("application", info.Main.Path, "v"+r.version)
	program["hashes"] = []object{{"alg": "SHA-256", "content": fmt.Sprintf("%x", sha256.Sum256(binary))}}
	program["licenses"] = []object{{"license": object{"id": "Apache-2.0"}}}
	program["properties"] = []object{{"name": "vcs:revision", "value": r.revision}}
	return json.MarshalIndent(object{
		"bomFormat": "CycloneDX", "specVersion": "1.6", "version": 1, "components": components,
		"metadata": object{"timestamp": r.time.UTC().Format(time.RFC3339), "component": program},
	}, "", "  ")
}

func component(kind, module, version string) object {
	address := "pkg:golang/" + module + "@" + url.QueryEscape(version)
	return object{"type": kind, "bom-ref": address, "name": module, "version": version, "purl": address}
}
