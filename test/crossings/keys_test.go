package crossings

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"slices"

	"kuberow/server/feature"
)

const keyFile = "keys.json"

// keys describes the cluster's EncryptionConfiguration.
type keys struct {
	providers []provider // what the file lists when no key is missing
	reload    bool       // the server has the flag for automatic reloads
	missing   bool       // the server may lack a key, and may then refuse to read or write a Secret
	withheld  bool       // the server cannot be given the file
	era       int        // counts the times that encryption was switched off
}

// A provider has one key, which is derived from its name.
type provider struct{ kind, key string }

var identity = provider{kind: "identity"}

// marker starts each value that must be encrypted. Its length is a multiple of three, so its base64 is constant too.
// Switching encryption off rightly exposes the earlier values, and so changes the marker.
func (k keys) marker() string { return fmt.Sprintf("plaintext%02d-", k.era) }

func (r *run) encrypts() bool { return r.has(feature.Encryption) && r.keys.providers[0] != identity }

func (r *run) newProvider() provider {
	return provider{kind: pick(r, "aescbc", "aesgcm", "secretbox"), key: r.newName("key")}
}

func (r *run) createKeys() {
	r.keys = keys{providers: []provider{r.newProvider()}, reload: r.oneIn(2) || !r.canRestart()}
	r.writeKeys(r.keys.providers...)
}

func (r *run) writeKeys(providers ...provider) {
	var list []fields
	for _, p := range providers {
		settings := fields{}
		if p != identity {
			secret := sha256.Sum256([]byte(p.key))
			settings["keys"] = []fields{{"name": p.key, "secret": secret[:]}}
		}
		list = append(list, fields{p.kind: settings})
	}
	text := r.encode(fields{
		"apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration",
		"resources": []fields{{"resources": []string{"secrets"}, "providers": list}},
	})
	if r.has(feature.Encryption) {
		r.note("%s lists %v", keyFile, providers)
	}
	r.must(os.WriteFile(r.path(keyFile+".new"), []byte(text), 0o600))
	r.must(os.Rename(r.path(keyFile+".new"), r.path(keyFile)))
}

var keyGoesMissing = event{
	name: "the key goes missing", weight: 5,
	possible: func(r *run) bool { return r.encrypts() && !r.keys.missing && r.canRestart() },
	happen: func(r *run) {
		r.keys.missing = true
		if r.oneIn(2) {
			r.note("remove %s", keyFile)
			r.keys.withheld = true
			r.must(os.Remove(r.path(keyFile)))
		} else {
			// The other key stays in the file afterward, because it encrypts the Secrets that are written meanwhile.
			other := r.newProvider()
			r.keys.providers = append(r.keys.providers, other)
			r.writeKeys(other)
		}
		r.restartAll(r.anySignal(), r.anyStart())
	},
}

var keyReturns = event{
	name: "the key returns", weight: 5,
	possible: func(r *run) bool { return r.keys.missing },
	happen: func(r *run) {
		noticed := r.keys.withheld || r.keys.reload
		r.writeKeys(r.keys.providers...)
		r.keys.withheld = false
		if r.oneIn(2) || !noticed || !r.isWritable() {
			r.restartAll(r.anySignal(), r.anyStart())
		} else {
			r.awaitKeys()
		}
		r.keys.missing = false
	},
}

// awaitKeys waits until every member stores a new Secret with the first provider.
func (r *run) awaitKeys() {
	first := r.keys.providers[0]
	for _, m := range r.members {
		o := object{kind: secrets, namespace: "default", name: r.newName("probe")}
		attempt := 0
		r.await(m.dir+" to load its keys", func() error {
			attempt++
			probe := o
			probe.name = fmt.Sprintf("%s-%d", o.name, attempt)
			answer := m.api.send(http.MethodPost, secrets.path("default"), r.encode(r.manifest(probe, data(probe))))
			if !answer.ok() {
				return fmt.Errorf("create a Secret: %s", answer)
			}
			row := r.storedValue(m, "/registry/secrets/default/"+probe.name)
			m.api.send(http.MethodDelete, probe.path(), "")
			if first == identity {
				return expect(!bytes.Contains(row, []byte("k8s:enc:")), string(row))
			}
			return expect(bytes.Contains(row, []byte(":"+first.key+":")), string(row))
		})
	}
}

func (r *run) storedValue(m *member, key string) []byte {
	query := fmt.Sprintf("SELECT value FROM live JOIN kv USING (id) WHERE live.key = '%s'", key)
	sql := r.launchQuietly(m.binary, r.dir, "sql", "--data-dir", m.dir, query)
	if !r.succeeds(sql) {
		r.t.Fatalf("kuberow sql failed:\n%s", sql.output())
	}
	return []byte(sql.output())
}

// keyRotation follows docs/encryption.md. The new provider can be identity, which switches encryption off.
var keyRotation = event{
	name: "a key rotation", weight: 3,
	possible: func(r *run) bool { return r.has(feature.Encryption) && !r.keys.missing && r.isWritable() },
	happen: func(r *run) {
		next := r.newProvider()
		if r.oneIn(5) && r.encrypts() {
			next = identity
			r.keys.era++
		}
		old := slices.DeleteFunc(slices.Clone(r.keys.providers), func(p provider) bool { return p == next })
		if r.has(feature.Members) {
			r.useKeys(append(slices.Clone(old), next))
		}
		r.useKeys(append([]provider{next}, old...))
		r.rewriteSecrets()
		r.useKeys([]provider{next})
	},
}

// useKeys changes the file and has each member load it. A reload shows only if the first provider changes.
func (r *run) useKeys(providers []provider) {
	r.keys.providers = providers
	r.writeKeys(providers...)
	if r.keys.reload && !r.has(feature.Members) {
		r.awaitKeys()
		return
	}
	for _, m := range r.members {
		r.stop(os.Interrupt, m)
		r.start(r.anyStart(), m)
	}
}

// rewriteSecrets does what kubectl get piped into kubectl replace does.
func (r *run) rewriteSecrets() {
	r.note("rewrite the Secrets")
	m := r.anyMember()
	var list struct{ Items []json.RawMessage }
	r.get(m, secrets.path(""), &list)
	for _, item := range list.Items {
		var s stored
		r.must(json.Unmarshal(item, &s))
		answer := r.request(m, http.MethodPut, secrets.path(s.Namespace)+"/"+s.Name, string(item))
		// A controller that has changed or deleted the Secret since has done the job.
		if !answer.ok() && answer.code != http.StatusConflict && answer.code != http.StatusNotFound {
			r.t.Fatalf("rewrite the Secret %s: %s", s.Name, answer)
		}
	}
}
