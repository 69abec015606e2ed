package archive

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/go-git/go-git/v5/plumbing"
)

// testRepository is a Git server whose packfile a test writes object by object, so it can be one that git would not.
type testRepository struct {
	t         *testing.T
	objects   bytes.Buffer
	count     uint32
	head      plumbing.Hash
	downloads atomic.Int64
}

// write adds an object that claims a size. base is nil, except for a delta.
func (r *testRepository) write(kind plumbing.ObjectType, size uint64, base []byte, data string) {
	r.count++
	r.objects.Write(binary.AppendUvarint([]byte{0x80 | byte(kind)<<4 | byte(size&15)}, size>>4))
	r.objects.Write(base)
	writeAndClose(r.t, zlib.NewWriter(&r.objects), data)
}

func (r *testRepository) add(kind plumbing.ObjectType, data string) plumbing.Hash {
	r.write(kind, uint64(len(data)), nil, data)
	return plumbing.ComputeHash(kind, []byte(data))
}

// delta adds one that inserts a short text, and claims a size for its result.
func (r *testRepository) delta(base, text string, size uint64) plumbing.Hash {
	data := binary.AppendUvarint(binary.AppendUvarint(nil, uint64(len(base))), size)
	data = slices.Concat(data, []byte{byte(len(text))}, []byte(text))
	hash := plumbing.ComputeHash(plumbing.BlobObject, []byte(base))
	r.write(plumbing.REFDeltaObject, uint64(len(data)), hash[:], string(data))
	return plumbing.ComputeHash(plumbing.BlobObject, []byte(text))
}

func fileEntry(name string, blob plumbing.Hash) string {
	return "100644 " + name + "\x00" + string(blob[:])
}

// file and folder return the entry for a tree.
func (r *testRepository) file(name, text string) string {
	return fileEntry(name, r.add(plumbing.BlobObject, text))
}

func (r *testRepository) folder(name, entries string) string {
	tree := r.add(plumbing.TreeObject, entries)
	return "40000 " + name + "\x00" + string(tree[:])
}

// serve commits a tree.
func (r *testRepository) serve(entries string) *httptest.Server {
	r.head = r.add(plumbing.CommitObject, fmt.Sprintf("tree %s\n\n", r.add(plumbing.TreeObject, entries)))
	server := httptest.NewServer(r)
	r.t.Cleanup(server.Close)
	return server
}

func packet(line string) string { return fmt.Sprintf("%04x%s\n", len(line)+5, line) }

func (r *testRepository) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	if request.Method == http.MethodGet {
		_, _ = io.WriteString(w, packet(r.head.String()+" HEAD\x00shallow")+"0000")
		return
	}
	r.downloads.Add(1)
	header := binary.BigEndian.AppendUint32([]byte("0000"+packet("NAK")+"PACK\x00\x00\x00\x02"), r.count)
	_, _ = w.Write(slices.Concat(header, r.objects.Bytes()))
}
