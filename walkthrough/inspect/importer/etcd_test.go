package importer

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

func inProtobuf(t testing.TB, apiVersion, kind string, obj interface{ Marshal() ([]byte, error) }) string {
	raw, err := obj.Marshal()
	must(t, err)
	envelope := runtime.Unknown{TypeMeta: runtime.TypeMeta{APIVersion: apiVersion, Kind: kind}, Raw: raw}
	raw, err = envelope.Marshal()
	must(t, err)
	return protobufPrefix + string(raw)
}

// snapshotOf returns a database, without a checksum, after the given writes. An empty value deletes its key.
func snapshotOf(t *testing.T, writes [][2]string) string {
	path := filepath.Join(t.TempDir(), "db")
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{NoSync: true, PageSize: 4096})
	must(t, err)
	must(t, db.Update(func(tx *bbolt.Tx) error {
		bucket, err := tx.CreateBucket([]byte("key"))
		must(t, err)
		for i, write := range writes {
			revision := append(binary.BigEndian.AppendUint64(nil, uint64(i+2)), "_\x00\x00\x00\x00\x00\x00\x00\x00"...)
			if write[1] == "" {
				revision = append(revision, 't')
			}
			value, err := proto.Marshal(&mvccpb.KeyValue{Key: []byte(write[0]), Value: []byte(write[1])})
			must(t, err)
			must(t, bucket.Put(revision, value))
		}
		return nil
	}))
	must(t, db.Close())
	content, err := os.ReadFile(path)
	must(t, err)
	return string(content)
}

func TestEtcdSnapshot(t *testing.T) {
	named := func(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: "default", Name: name} }
	config := func(name, value string) [2]string {
		obj := &corev1.ConfigMap{ObjectMeta: named(name), Data: map[string]string{"v": value}}
		return [2]string{"/registry/configmaps/default/" + name, inProtobuf(t, "v1", "ConfigMap", obj)}
	}
	secret := &corev1.Secret{ObjectMeta: named("s"), Data: map[string][]byte{"password": []byte("swordfish")}}
	db := snapshotOf(t, [][2]string{
		config("a", "first"), config("gone", ""), config("a", "last"), {"/registry/configmaps/default/gone", ""},
		{"/other/secrets/default/s", inProtobuf(t, "v1", "Secret", secret)},
		{"/registry/secrets/default/locked", "k8s:enc:aescbc:v1:key1:\x01\x02"},
		{"/registry/routes/r", inProtobuf(t, "route.example/v1", "Route", secret)},
		{"compact_rev_key", "7"},
		{"/registry/apiextensions.k8s.io/customresourcedefinitions/pies.food.example",
			`{"apiVersion":"apiextensions.k8s.io/v1beta1","kind":"CustomResourceDefinition",
			"metadata":{"name":"pies.food.example","uid":"1"},"spec":{"group":"food.example","scope":"Cluster",
			"names":{"plural":"pies","kind":"Pie"},"conversion":{"strategy":"Webhook"},
			"versions":[{"name":"v1","served":true,"storage":true},{"name":"v2","served":true}],
			"additionalPrinterColumns":[{"name":"Fruit","type":"string","JSONPath":".fruit"}]}}`},
		{"/registry/food.example/pies/p",
			`{"apiVersion":"food.example/v1","kind":"Pie","metadata":{"name":"p"},"fruit":"fig"}`},
	})
	sum := sha256.Sum256([]byte(db))
	for _, content := range []string{db + string(sum[:]), compressed(t, "gzip", db)} {
		c, log := runImport(t, Options{Files: saved(t, content)})
		contains(t, log, "encrypted at rest:\n  /registry/secrets/default/locked (aescbc)", "compact_rev_key",
			"Route in route.example/v1 is unknown")
		const query = `SELECT value ->> '$.data' FROM (SELECT * FROM kv ORDER BY key) WHERE value -> '$.data' NOTNULL
			UNION ALL SELECT fruit FROM pies`
		if got, want := rows(t, c, query), `{"v":"last"},{"password":""},fig`; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		file, err := os.ReadFile(filepath.Join(c.options.DataDir, "cluster.db"))
		must(t, err)
		if text := string(file) + log; strings.Contains(text, "swordfish") || strings.Contains(text, "c3dvcmRmaXNo") {
			t.Error("the import contains a Secret value")
		}
	}
	for _, c := range []struct{ content, want string }{
		{db + strings.Repeat("x", sha256.Size), "checksum"},
		{db[:4*4096], "etcd"},
		{db[:2*4096] + strings.Repeat("\xff", len(db)-2*4096), "corrupt"},
	} {
		_, err := Import(t.Context(), Options{DataDir: t.TempDir(), Files: saved(t, c.content), Log: io.Discard})
		contains(t, fmt.Sprint(err), c.want)
	}
}
