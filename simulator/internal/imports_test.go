package internal

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Packages that only compute. Package expand could look up the host's users; the shell answers ~user itself.
var allowed = strings.Fields(`
	archive/tar bufio bytes cmp compress/gzip container/heap crypto/md5 crypto/sha1 crypto/sha256 crypto/sha512
	embed encoding/base64 encoding/binary encoding/hex encoding/json errors fmt hash hash/fnv html io io/fs iter
	maps math net/netip net/url path regexp regexp/syntax slices sort strconv strings sync sync/atomic unicode
	unicode/utf8 mvdan.cc/sh/v3/expand mvdan.cc/sh/v3/pattern mvdan.cc/sh/v3/syntax kuberow/internal/model/netmodel
	kuberow/internal/model/nodeos kuberow/internal/base/yamllimit kuberow/internal/model/capability
	crypto/x509/pkix encoding/pem text/tabwriter k8s.io/apimachinery/pkg/util/duration kuberow/internal/model/imagemodel
	kuberow/internal/base/lazyregexp`)

// Packages that can reach the host, with the names in them that cannot.
var restricted = map[string]string{
	"context":       `Background|Context|WithCancel|WithValue|CancelFunc|Canceled`,
	"crypto/tls":    `ConnectionState`,
	"crypto/x509":   `Certificate|ParseCertificate|(Ext)?KeyUsage.*`,
	"math/rand/v2":  `New|NewPCG|PCG|Rand`,
	"net":           `Addr|Conn|Err.*|ParseIP|(Split|Join)HostPort|TCPAddr.*`,
	"net/http":      `Err.*|Handler|Header|Method.*|NoBody|(Read)?(Request|Response)|ResponseWriter|Status.*|TimeFormat`,
	"net/textproto": `MIMEHeader`,
	"time":          `ANSIC|RFC.*|Date.*|Duration|Hour|Minute|.*[sS]econd|January|Parse.*|Time(Only)?|UTC|Unix`,
}

// hostAccess returns the imports and names in a file that are not known to be harmless.
func hostAccess(t *testing.T, name string, source any) (found []string) {
	file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	permitted := map[string]*regexp.Regexp{}
	for _, spec := range file.Imports {
		switch pkg := strings.Trim(spec.Path.Value, `"`); {
		case restricted[pkg] != "" && spec.Name == nil:
			permitted[path.Base(strings.TrimSuffix(pkg, "/v2"))] = regexp.MustCompile("^(" + restricted[pkg] + ")$")
		case !slices.Contains(allowed, pkg) && !strings.HasPrefix(pkg, "kuberow/simulator/internal/"):
			found = append(found, pkg)
		}
	}
	for node := range ast.Preorder(file) {
		if use, ok := node.(*ast.SelectorExpr); ok {
			pkg, ok := use.X.(*ast.Ident)
			if ok && permitted[pkg.Name] != nil && !permitted[pkg.Name].MatchString(use.Sel.Name) {
				found = append(found, pkg.Name+"."+use.Sel.Name)
			}
		}
	}
	return found
}

func TestSimulatorCannotReachTheHost(t *testing.T) {
	files, err := filepath.Glob("../../internal/model/netmodel/*.go")
	if err != nil {
		t.Fatal(err)
	}
	if err := filepath.WalkDir(".", func(name string, _ fs.DirEntry, err error) error {
		files = append(files, name)
		return err
	}); err != nil {
		t.Fatal(err)
	}
	for _, name := range files {
		if strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") {
			for _, use := range hostAccess(t, name, nil) {
				t.Errorf("%s uses %s, which may reach the host", name, use)
			}
		}
	}
}

func TestHostAccessIsDetected(t *testing.T) {
	const source = `package p; import ("os"; "net"; h "net/http"; "time")
		var a, b, c = net.Dial, time.Now, time.Second`
	want := []string{"os", "net/http", "net.Dial", "time.Now"}
	if got := hostAccess(t, "p.go", source); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
