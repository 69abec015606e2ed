package importer

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ulikunitz/xz"

	"kuberow/internal/base/archive"
	"kuberow/server/datadir"
)

// tree maps paths to the contents of files.
type tree map[string]string

func (files tree) dir(t *testing.T) string {
	dir := t.TempDir()
	for name, text := range files {
		must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	return dir
}

func (files tree) tar(t *testing.T) string {
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		must(t, w.WriteHeader(&tar.Header{Name: name, Size: int64(len(files[name]))}))
		_, err := io.WriteString(w, files[name])
		must(t, err)
	}
	must(t, w.Close())
	return out.String()
}

func (files tree) zip(t *testing.T) string {
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	for name, text := range files {
		entry, err := w.Create(strings.ReplaceAll(name, "/", `\`))
		must(t, err)
		_, err = io.WriteString(entry, text)
		must(t, err)
	}
	must(t, w.Close())
	return out.String()
}

func compressed(t *testing.T, format, text string) string {
	var out bytes.Buffer
	var w io.WriteCloser = gzip.NewWriter(&out)
	var err error
	if format == "xz" {
		w, err = xz.NewWriter(&out)
		must(t, err)
	}
	_, err = io.WriteString(w, text)
	must(t, err)
	must(t, w.Close())
	return out.String()
}

func saved(t *testing.T, content string) []string {
	return []string{filepath.Join(tree{"dump": content}.dir(t), "dump")}
}

// rows queries an import without serving it.
func rows(t *testing.T, c *Copy, query string) string {
	t.Helper()
	db, err := datadir.OpenToRead(c.options.DataDir)
	must(t, err)
	defer func() { _ = db.Close() }()
	var found []string
	must(t, db.SelectContext(t.Context(), &found, query))
	return strings.Join(found, ",")
}

func emptyConfigMap(name string) string {
	return `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"` + name + `"}}`
}

var supportBundle = tree{
	"b/cluster-resources/pvcs/shop.json": `[{"metadata":{"name":"data","namespace":"shop",
		"creationTimestamp":"2021-03-04T05:00:00Z"}}]`,
	"b/cluster-resources/custom-resources/sites.demo.test/shop.yaml": "- apiVersion: demo.test/v1\n  kind: Site\n" +
		"  metadata: {name: a, namespace: shop}\n" +
		"  status:\n    ip: ***HIDDEN***\n    ***HIDDEN***: 1\n    ***HIDDEN***: 1\n",
	"b/cluster-resources/secrets.json": `{"items":[{"metadata":{"name":"s"},"data":{"p":"***HIDDEN***"}}]}`,
	"b/job/job-events.json": `{"metadata":{},"items":[{"metadata":{"name":"job.1"},
		"lastTimestamp":"2021-03-04T05:07:00Z"}]}`,
	"b/cluster-resources/pods-errors.json": `["forbidden"]`,
	"b/cut.json":                           "[" + emptyConfigMap("kept") + `,{"kind"`,
	"b/notes.txt":                          "\xff\x00",
	"b/._cut.json":                         "\x00",
	"resources/configmaps/v1beta9/namespaces/shop/old.json": emptyConfigMap("old"),
}

func TestEveryPackagingGivesTheSameImport(t *testing.T) {
	tarred := supportBundle.tar(t)
	for name, o := range map[string]Options{
		"directory":     {Files: []string{supportBundle.dir(t)}},
		"tar":           {Files: saved(t, tarred)},
		"tar.xz":        {Files: saved(t, compressed(t, "xz", tarred))},
		"tar.gz in zip": {Files: saved(t, tree{"a.tgz": compressed(t, "gzip", tarred)}.zip(t))},
		"piped zip":     {Files: []string{"-"}, Stdin: strings.NewReader(supportBundle.zip(t))},
	} {
		t.Run(name, func(t *testing.T) {
			c, log := runImport(t, o)
			contains(t, log, "other files (3)", "notes.txt", "._cut.json", "pods-errors.json", "v1beta9",
				"cut.json: the JSON is truncated")
			const query = `SELECT name FROM (SELECT name FROM live WHERE namespace <> '' ORDER BY 1)
				UNION ALL SELECT age FROM persistentvolumeclaims
				UNION ALL SELECT value ->> '$.status.ip' FROM kv WHERE key LIKE '%/sites/%'`
			if got, want := rows(t, c, query), "a,data,job.1,kept,s,7m,***HIDDEN***"; got != want {
				t.Errorf("got %s, want %s", got, want)
			}
		})
	}
}

func TestTruncatedArchiveKeepsItsFirstFiles(t *testing.T) {
	tarred := tree{"a.json": emptyConfigMap("a"), "b.json": emptyConfigMap("b")}.tar(t)
	c, log := runImport(t, Options{Files: saved(t, tarred[:1200])})
	contains(t, log, "truncated or corrupt")
	if c.Objects != 1 {
		t.Errorf("imported %d objects, want 1", c.Objects)
	}
}

func TestRejectedArchives(t *testing.T) {
	large := tree{"a.json": emptyConfigMap("a"), "b.log": strings.Repeat(" ", 2<<20)}
	many := tree{"a.json": emptyConfigMap("a"), "b": "", "c": "", "d": ""}
	nested := emptyConfigMap("a")
	for range 7 {
		nested = compressed(t, "gzip", nested)
	}
	for _, c := range []struct{ content, want string }{
		{large.zip(t), "at most 1 MiB; unpack it, and import the directory"},
		{compressed(t, "gzip", emptyConfigMap("a")+large["b.log"]), "at most 1 MiB"},
		{many.tar(t), "at most 3 entries; unpack it, and import the directory"},
		{nested, "nested more than 6 levels"},
		{"\x28\xb5\x2f\xfd\x00", "are supported; unpack it first"},
	} {
		o := Options{DataDir: filepath.Join(t.TempDir(), "copy"), Files: saved(t, c.content), Log: io.Discard}
		o.limits = archive.Limits{Bytes: 1 << 20, Entries: 3}
		_, err := Import(t.Context(), o)
		contains(t, fmt.Sprint(err), c.want)
		if _, err := os.Stat(o.DataDir); err == nil {
			t.Errorf("%s: a directory was left", c.want)
		}
	}
}

func TestLongReportNamesEverythingInAFile(t *testing.T) {
	files := tree{"a.json": emptyConfigMap("a")}
	for i := range 20 {
		files[fmt.Sprintf("%02d.bin", i)] = ""
	}
	c, log := runImport(t, Options{Files: []string{files.dir(t)}})
	contains(t, log, "other files (20)", "and 12 more", reportFile)
	full, err := os.ReadFile(filepath.Join(c.options.DataDir, reportFile))
	must(t, err)
	contains(t, string(full), "19.bin")

	var again strings.Builder
	dir := tree{reportFile: "mine"}.dir(t)
	_, err = Import(t.Context(), Options{DataDir: dir, Files: c.options.Files, Log: &again})
	must(t, err)
	contains(t, again.String(), "19.bin")
	if text, _ := os.ReadFile(filepath.Join(dir, reportFile)); string(text) != "mine" {
		t.Errorf("an existing file became %q", text)
	}
}

// The report is saved with the import, which is meant to hold no Secret values.
func TestReportQuotesNoValues(t *testing.T) {
	files := tree{"ok.json": emptyConfigMap("ok")}
	for i, value := range []string{"p: *hunter2", "p: {{hunter2}}", "p: !!int hunter2", "null: hunter2"} {
		files[fmt.Sprint(i, ".yaml")] = "---\n---\napiVersion: v1\nkind: Secret\nstringData:\n  " + value + "\n"
	}
	_, log := runImport(t, Options{Files: []string{files.dir(t)}})
	contains(t, log, "parts of files (4)", "0.yaml: invalid YAML in the object at line 2: yaml: unknown anchor\n")
	if strings.Contains(log, "hunter2") {
		t.Errorf("the report has a Secret's value:\n%s", log)
	}
}
