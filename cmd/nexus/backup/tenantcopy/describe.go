package tenantcopy

import (
	"crypto/rand"
	"fmt"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// describe completes the request from the image, and returns the databases to copy.
func (t *Import) describe(only string) (_ *Source, err error) {
	r := &t.Request
	rand.Read(r.Nonce[:]) // never fails
	r.Service, r.ClusterID = t.Image.Service(), t.Image.ClusterID()
	if r.Account, err = tenancy.EncodeAccount(&t.Account); err != nil {
		return nil, err
	}
	if !r.DataOnly() {
		if r.Holds, err = t.holds(); err != nil {
			return nil, err
		}
		if err := t.describeKeys(); err != nil {
			return nil, err
		}
	}
	return t.describeData(only)
}

// describeData returns the databases to copy, and announces them in the request.
func (t *Import) describeData(only string) (*Source, error) {
	from := NewSource(t.Image, t.Account.ID, t.Console)
	plan := &t.Request.Plan
	plan.AsOfMs = t.Image.Time.UnixMilli()
	if only != "" {
		plan.Only = tenancy.CanonicalDatabase(only)
		from.databases = slices.DeleteFunc(from.databases, func(d fsm.Database) bool { return d.Name != plan.Only })
		if len(from.databases) == 0 {
			return nil, &client.Problem{Code: apierror.NotFound, Detail: fmt.Sprintf(`tenant %s had no database %q at %s; "nexus backup verify" lists them`,
				t.Account.ID, only, restore.Format(t.Image.Time))}
		}
	}
	for _, d := range from.databases {
		meta, err := from.machine.Meta(from.tenant, d.Number)
		if err != nil {
			return nil, err
		}
		plan.Databases = append(plan.Databases, command.RestoreDatabase{
			Name: d.Name, CreatedAtMs: d.CreatedAtMs, Digest: meta.Digest, Size: command.Size{Nodes: meta.Nodes, Relationships: meta.Relationships, Bytes: meta.Bytes},
		})
	}
	return from, nil
}

// describeKeys adds the keys to the request. The tenant itself gets the file's, with their revocations. A copy, and a tenant with
// --new-keys, gets a new key with the same rights for each that works. Derived keys are left out: their parents derive new ones.
// A key that HiveHub has generated gets no replacement, which would escape both the hub and hivehub.allow.
func (t *Import) describeKeys() error {
	r := &t.Request
	nowMs := time.Now().UnixMilli()
	revoked, err := t.Image.RevokedKeys(t.Account.ID)
	if err != nil {
		return err
	}
	var replacements, keys []tenancy.KeyRecord
	t.secrets = map[string]string{}
	for _, key := range t.Image.Registry().KeysOf(t.Account.ID) {
		if key.Narrowing.Parent != "" || key.Temporary() || key.ExpiresAtMs != 0 && key.ExpiresAtMs <= nowMs {
			continue
		}
		key = t.Image.Withdrawn.Key(key, nowMs)
		if slices.Contains(revoked, tenancy.RouteOfKey(key.ID)) && (key.RevokedAtMs == 0 || key.GraceUntilMs != 0) {
			key = key.Revoked(nowMs)
		}
		if renewed, replaces := key, key.RevokedAtMs == 0 && (!r.SameTenant || r.NewKeys); replaces && key.Narrowing.HubID != "" {
			t.LeftHubKeys = true
		} else if replaces {
			text, err := NewSecretFor(&renewed)
			if err != nil {
				return err
			}
			replacements = append(replacements, renewed)
			r.Replaced = append(r.Replaced, key.ID)
			t.secrets[renewed.ID] = text
		}
		if r.NewKeys {
			key = key.Revoked(nowMs)
		}
		if r.SameTenant {
			keys = append(keys, key)
		}
	}
	keys = append(replacements, keys...)
	for i := range keys { // the service may add as many newer keys as a record has facts
		if surplus := len(keys) - len(r.Revoked) - (command.MaxImportedKeys - tenancy.MaxFacts); surplus > 0 && keys[i].RevokedAtMs != 0 && keys[i].GraceUntilMs <= nowMs {
			r.Revoked = append(r.Revoked, tenancy.RouteOfKey(keys[i].ID))
			continue
		}
		encoded, err := tenancy.EncodeKeyRecord(&keys[i])
		if err != nil {
			return err
		}
		r.Keys = append(r.Keys, encoded)
	}
	if r.SameTenant {
		r.Revoked = append(r.Revoked, revoked...)
	}
	return nil
}

// NewSecretFor gives a record a new id and secret, and returns the text of the key.
func NewSecretFor(record *tenancy.KeyRecord) (string, error) {
	key, err := record.Generate(rand.Reader)
	record.CreatedAtMs = time.Now().UnixMilli()
	record.AuthVersion = 1
	return key.Reveal(), err
}

// holds returns the suspensions that the file shows. A copy has those of its own moment, and the tenant itself the last one in the archive.
func (t *Import) holds() ([]tenancy.Fact, error) {
	own, err := t.Image.Holds(&t.Account)
	if err != nil || !t.Request.SameTenant {
		return own, err
	}
	if later, changed := t.Image.Withdrawn.LastHolds(t.Account.ID); changed {
		return t.Image.Dated(later), nil
	}
	return own, nil
}
