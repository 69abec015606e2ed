package test

import (
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"encoding/base64"
	"io"
	"io/fs"
	"net/http"
	"net/http/cookiejar"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"kuberow/test/e2e"
)

// The marked values of testdata/secrets.txtar.
const (
	keptValue    = "kept7Hq2vXz9LmPw"
	printedValue = "printed4Rt8nBc3Jy"
)

const useSecrets = `
	echo Keep a secret. >.kuberow/given.txt
	kuberow kubectl apply -f marker.yaml -f secrets.yaml -f pods.yaml
	kuberow kubectl create secret generic literal --from-literal=a=` + keptValue + `
	kuberow kubectl patch secret vault -p '{"stringData": {"url": "mysql://app:` + keptValue + `@db/shop"}}'
	kuberow clock +30s
	kuberow kubectl delete secret literal`

// TestSecretsStayHidden uses Secrets in every way, and searches each output for their values.
func TestSecretsStayHidden(t *testing.T) {
	needBinary(t)
	for name, encrypts := range map[string]bool{"unencrypted": false, "encrypted": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newReader(t)
			server := serveSecrets(t, r, encrypts)
			r.mustRun(useSecrets)
			search := func(name, contains string, allowed exposure, output func(*testing.T) string) {
				t.Run(name, func(t *testing.T) {
					if encrypts {
						allowed = showsNeither
					}
					checkExposure(t, output(t), contains, allowed)
				})
			}
			outputs := serverOutputs
			if !encrypts {
				outputs = slices.Concat(serverOutputs, derivedOutputs)
			}
			for _, o := range outputs {
				search(o.name, o.contains, o.exposure, func(t *testing.T) string { return o.produce(t, r) })
			}
			live, saved := readPages(t, r, server)
			search("pages", "leaky", showsPrinted, func(*testing.T) string { return live })
			search("saved page", "leaky", showsNeither, func(*testing.T) string { return saved })
			search("server log", "vault", mayShowPrinted, func(*testing.T) string { return server.Output() })
		})
	}
}

func serveSecrets(t *testing.T, r *reader, encrypts bool) *e2e.Process {
	files, err := txtar.ParseFile("testdata/secrets.txtar")
	e2e.Must(t, err)
	e2e.Must(t, txtar.Write(files, r.dir))
	r.env = append(r.env, "KUBECONFIG="+filepath.Join(r.dataDir(), "kubeconfig"))
	server := exec.Command(e2e.Kuberow(t), "serve", "--secure-port=0", "--page-port=0", "--unsafe-no-fsync", "--verbose",
		"--deterministic=1", "--system-pods", "--nodes=1", "--audit-policy-file=audit.yaml", "--audit-log-path=audit.log")
	if encrypts {
		server.Args = append(server.Args, "--encryption-provider-config=keys.yaml")
	}
	server.Dir = r.dir
	server.Env = r.env
	return e2e.Serve(t, server)
}

func (o secretOutput) produce(t *testing.T, r *reader) string {
	printed, ok := r.run(o.command)
	if !ok {
		t.Fatalf("%s\nfailed: %s", o.command, printed)
	}
	if o.files == "" {
		return printed
	}
	var all bytes.Buffer
	e2e.Must(t, filepath.WalkDir(filepath.Join(r.dir, o.files), func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		content, err := os.ReadFile(path)
		all.Write(decompress(content))
		return err
	}))
	return all.String()
}

// decompress opens submissions and Git's objects.
func decompress(content []byte) []byte {
	var reader io.Reader
	reader, err := gzip.NewReader(bytes.NewReader(content))
	if err != nil {
		reader, err = zlib.NewReader(bytes.NewReader(content))
	}
	if err != nil {
		return content
	}
	plain, _ := io.ReadAll(reader) // a file may only look compressed, so content is searched too
	return slices.Concat(content, plain)
}

// readPages returns what the web UI shows about each row of the Secrets and the last row of each pod, and the
// page that it saves.
func readPages(t *testing.T, r *reader, server *e2e.Process) (live, saved string) {
	link, err := server.Await(`(http://127\.0\.0\.1:\d+/)\?key=\w+`)
	e2e.Must(t, err)
	jar, err := cookiejar.New(nil)
	e2e.Must(t, err)
	get := func(url string) io.ReadCloser {
		response, err := (&http.Client{Jar: jar}).Get(url)
		e2e.Must(t, err)
		t.Cleanup(func() { _ = response.Body.Close() })
		if response.StatusCode != http.StatusOK {
			t.Errorf("%s: %s", url, response.Status)
		}
		return response.Body
	}
	get(link[0])
	_, err = io.CopyN(io.Discard, get(link[1]+"feed"), 100) // a page can be saved once the feed has started
	e2e.Must(t, err)
	rows := r.mustRun(`kuberow sql -o csv "$1"`, `SELECT kv.id, mod_revision, origin, idx, term
		FROM kv JOIN request ON request.id = request_id JOIN raft_log ON idx = request_id
		WHERE kv.key GLOB '/registry/secrets/default/*' AND version > 0
			OR kv.id IN (SELECT id FROM live WHERE key GLOB '/registry/pods/default/*')`)
	urls := map[string]bool{}
	for _, row := range strings.Fields(rows)[1:] {
		for route, query := range pageRoutes {
			for i, value := range strings.Split(row, ",") {
				query = strings.ReplaceAll(query, "$"+strconv.Itoa(i+1), value)
			}
			urls[link[1]+route+query] = true
		}
	}
	var all strings.Builder
	for url := range urls {
		_, err = io.Copy(&all, get(url))
		e2e.Must(t, err)
	}
	page, err := io.ReadAll(get(link[1] + "save"))
	e2e.Must(t, err)
	return all.String(), string(page)
}

func checkExposure(t *testing.T, output, contains string, allowed exposure) {
	if !strings.Contains(output, contains) {
		t.Errorf("the output lacks %q:\n%.2000s", contains, output)
	}
	kept := findValue(output, keptValue)
	printed := findValue(output, printedValue)
	switch {
	case kept != "" && allowed != showsKept:
		t.Errorf("the output shows a Secret: %q", kept)
	case printed != "" && allowed == showsNeither:
		t.Errorf("the output shows what a pod printed: %q", printed)
	case kept == "" && allowed == showsKept, printed == "" && allowed == showsPrinted:
		t.Error("the search misses a value that is not hidden")
	}
}

// findValue returns the text around a value, which may be part of a longer text in base64.
func findValue(text, value string) string {
	forms := []string{value}
	for skipped := range 3 {
		whole := value[skipped:][:(len(value)-skipped)/3*3]
		forms = append(forms, base64.StdEncoding.EncodeToString([]byte(whole)))
	}
	for _, form := range forms {
		if i := strings.Index(text, form); i >= 0 {
			return text[max(0, i-200):min(len(text), i+100)]
		}
	}
	return ""
}
