package importer

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/install"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/kubernetes/scheme"
	apiregistrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"
	apiregistrationv1beta1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1beta1"

	"kuberow/internal/base/archive"
	"kuberow/internal/base/screen"
	"kuberow/walkthrough/inspect/importer/dump"
)

// An etcd snapshot is a bbolt database, followed by its SHA-256. The bucket "key" maps each revision that has not been
// compacted to a KeyValue, in order. A revision that ends in "t" is a deletion.
const (
	boltMagic     = "\xed\xda\x0c\xed"
	revisionBytes = 17

	protobufPrefix  = "k8s\x00"
	encryptedPrefix = "k8s:enc:"
)

// upstreamTypes has every version of the kinds that kube-apiserver stores.
var upstreamTypes = sync.OnceValue(func() *runtime.Scheme {
	types := runtime.NewScheme()
	install.Install(types)
	utilruntime.Must(errors.Join(
		scheme.AddToScheme(types), apiregistrationv1.AddToScheme(types), apiregistrationv1beta1.AddToScheme(types)))
	return types
})

func isSnapshot(f archive.File) bool { return f.Has(16, boltMagic) }

func (r *fileReader) readSnapshot(ctx context.Context, f archive.File) error {
	return r.walker.OnDisk(f, func(file *os.File, size int64) error {
		if err := verifySnapshot(file, size); err != nil {
			return err
		}
		err := eachLiveKey(file, size, func(key string, value []byte) error {
			if err := r.addStored(f, key, value); err != nil {
				return err
			}
			return ctx.Err()
		})
		if err == nil {
			r.ledger.snapshot = true
		}
		return err
	})
}

// addStored adds a key of etcd or kine. It stops the walk if it fails.
func (r *fileReader) addStored(f archive.File, key string, value []byte) error {
	o, ok := r.decodeValue(key, value)
	if !ok {
		r.ledger.lostKeys = append(r.ledger.lostKeys, key)
		return nil
	}
	// Snapshots without a common key may be parts of one cluster, which can keep its Events in another etcd.
	if other, seen := r.stores[key]; seen && other != f.Path {
		err := fmt.Errorf("%s and %s are both snapshots with the key %s; import only one, "+
			"because merging them would bring deleted objects back", other, f.Path, screen.Plain(key))
		r.walker.Stop(err)
		return err
	}
	r.stores[key] = f.Path
	r.ledger.present[r.scopeOf(o)] = true
	return r.add(f, o)
}

// verifySnapshot accepts a database without a checksum, such as a copy of a member's file.
func verifySnapshot(file io.ReaderAt, size int64) error {
	if size%512 != sha256.Size {
		return nil
	}
	hash := sha256.New()
	want := make([]byte, sha256.Size)
	_, err := io.Copy(hash, io.NewSectionReader(file, 0, size-sha256.Size))
	if err == nil {
		_, err = file.ReadAt(want, size-sha256.Size)
	}
	if err == nil && !bytes.Equal(hash.Sum(nil), want) {
		return errors.New("the etcd snapshot is corrupt: its checksum does not match")
	}
	return err
}

// eachLiveKey visits the newest value of each key that exists, and closes the file.
func eachLiveKey(file *os.File, size int64, visit func(key string, value []byte) error) (err error) {
	// bbolt trusts its file, which it maps into memory.
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("the etcd snapshot is corrupt: %v", p)
		}
	}()
	open := func(string, int, os.FileMode) (*os.File, error) { return file, nil }
	db, err := bbolt.Open(file.Name(), 0, &bbolt.Options{ReadOnly: true, Timeout: time.Second, OpenFile: open})
	if err != nil {
		return fmt.Errorf("the etcd database is damaged or in use; run etcdctl snapshot save: %w", err)
	}
	defer func() { _ = db.Close() }()
	return db.View(func(tx *bbolt.Tx) error {
		if tx.Size() > size {
			return errors.New("the etcd snapshot is truncated")
		}
		bucket := tx.Bucket([]byte("key"))
		if bucket == nil {
			return errors.New("this bbolt database is not an etcd snapshot")
		}
		var kv mvccpb.KeyValue
		live := map[string][]byte{} // the values point into the file
		err := bucket.ForEach(func(revision, value []byte) error {
			err := proto.Unmarshal(value, &kv)
			live[string(kv.Key)] = value
			if len(revision) > revisionBytes {
				delete(live, string(kv.Key))
			}
			return err
		})
		for _, key := range slices.Sorted(maps.Keys(live)) {
			if err == nil {
				err = proto.Unmarshal(live[key], &kv)
			}
			if err == nil {
				err = visit(key, kv.Value)
			}
		}
		return err
	})
}

// decodeValue returns the object that kube-apiserver stored, or reports why there is none.
func (r *fileReader) decodeValue(key string, value []byte) (o dump.Object, ok bool) {
	if rest, encrypted := bytes.CutPrefix(value, []byte(encryptedPrefix)); encrypted {
		provider, _, _ := bytes.Cut(rest, []byte(":"))
		r.report.add("Skipped, encrypted at rest", fmt.Sprintf("%s (%.20s)", key, provider))
		return o, false
	}
	if len(value) > dump.MaxObjectSize {
		r.report.add(notUnderstood, fmt.Sprintf("%s is %v", key, dump.ErrTooLarge))
		return o, false
	}
	if bytes.HasPrefix(value, []byte(protobufPrefix)) {
		var err error
		if value, err = protobufToJSON(value); err != nil {
			r.report.add(notUnderstood, fmt.Sprintf("%s: %v", key, err))
			return o, false
		}
	}
	if json.Valid(value) {
		o = dump.Parse(value)
	}
	if o.Kind == "" || o.Metadata.Name == "" {
		r.report.add("Skipped, etcd keys that hold no object in JSON or protobuf", key)
		return o, false
	}
	return o, true
}

func protobufToJSON(value []byte) ([]byte, error) {
	obj, gvk, err := protobuf.NewSerializer(upstreamTypes(), upstreamTypes()).Decode(value, nil, nil)
	if runtime.IsNotRegisteredError(err) && gvk != nil {
		return nil, fmt.Errorf("the protobuf schema of %s in %s is unknown", gvk.Kind, gvk.GroupVersion())
	} else if err != nil {
		return nil, err
	}
	obj.GetObjectKind().SetGroupVersionKind(*gvk)
	return json.Marshal(obj)
}
