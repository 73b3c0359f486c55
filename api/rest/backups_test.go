package rest_test

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"strings"

	"github.com/hivellm/nexus/api/admin/restores"
	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

func backupSample(w *world, path string) sample {
	must := func(encoded []byte, err error) string {
		if err != nil {
			w.t.Fatal(err)
		}
		return string(encoded)
	}
	return sample{strings.ReplaceAll(path, ":id", w.tenantB), "", 200, func(w *world, a answer) {
		var all []byte
		r, err := backup.NewReader(strings.NewReader(a.raw))
		must(nil, err)
		must(nil, (&backup.Restore{Put: func(key, value []byte) error {
			all = append(append(all, key...), value...)
			return nil
		}}).Read(r))
		whole := path == "/admin/backup"
		for text, want := range map[string]bool{keyID(w.keyB): true, keyID(w.keyA): whole, keyID(w.operator): whole, "Person": whole} {
			if bytes.Contains(all, []byte(text)) != want {
				w.t.Errorf("%s holds %s: got %t", path, text, !want)
			}
		}
	}}
}

// tenantImportSample takes the import of a copy as far as the route needs.
func tenantImportSample(w *world, path string) sample {
	registry, source := w.cluster.Nodes[0].Machine.Registry(), sourceGraph(w.t, 2)
	known, _ := registry.Key(keyID(w.keyA))
	original, _ := registry.Account(known.Tenant)
	account, err := tenancy.EncodeAccount(original)
	if err != nil {
		w.t.Fatal(err)
	}
	request := restores.TenantImport{Name: "copy-" + rand.Text(), Nonce: tenancy.RouteOfName(rand.Text())}
	request.Account, request.Plan.Databases = account, []command.RestoreDatabase{{Name: "default", Digest: source.Meta().Digest, Size: command.Size{Bytes: source.Meta().Bytes}}}
	body, err := restores.EncodeTenantImport(&request)
	if err != nil {
		w.t.Fatal(err)
	}
	if path == "/admin/imports" {
		return sample{path, string(body), 201, func(w *world, a answer) { wantIn(w, a, `"state":"prepared"`) }}
	}
	begun := w.want(w.do("POST", "/admin/imports", w.operator, string(body)), 201).fields
	tenant := fmt.Sprint("/admin/tenants/", begun["tenant_id"])
	one := fmt.Sprint(tenant, "/restores/", begun["restore"].(map[string]any)["id"])
	w.refused(w.do("POST", one+"/admit", w.operator, string(body)), 400, "BAD_REQUEST") // it is still empty
	w.want(w.do("POST", one+"/import", w.operator, pieces(w.t, source, 100)[0]), 200)
	w.refused(w.do("GET", tenant, w.operator, ""), 404, "NOT_FOUND")
	return sample{one + "/admit", string(body), 200, func(w *world, _ answer) {
		wantIn(w, w.want(w.do("GET", tenant+"/usage", w.operator, ""), 200), `"nodes":{"used":2,`)
	}}
}
