package rest_test

import (
	"bytes"
	"crypto/rand"
	"strings"

	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/tenancy"
)

func backupSample(w *world, path string) sample {
	must := func(encoded []byte, err error) string {
		if err != nil {
			w.t.Fatal(err)
		}
		return string(encoded)
	}
	registry := w.cluster.Nodes[0].Machine.Registry()
	known, _ := registry.Key(keyID(w.keyA))
	switch path {
	case "/admin/restore/tenants":
		original, _ := registry.Account(known.Tenant)
		account := *original
		account.ID, account.Name, account.UserID = tenancy.IDFromNumber(777), "adopted", "somebody"
		return sample{path, must(tenancy.EncodeAccount(&account)), 201, func(w *world, a answer) {
			wantIn(w, a, `"id":"`+account.ID.String()+`"`)
			wantIn(w, a, `"user_id":null`)
		}}
	case "/admin/restore/keys":
		key, part, err := tenancy.GenerateKey(known.Kind, rand.Reader)
		must(nil, err)
		record := *known
		record.ID, record.SecretSHA256 = part.ID, part.SecretHash
		return sample{path, must(tenancy.EncodeKeyRecord(&record)), 201, func(w *world, _ answer) { w.want(w.do("GET", "/stats", key.Reveal(), ""), 200) }}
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
