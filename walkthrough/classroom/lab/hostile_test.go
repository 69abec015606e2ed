package lab_test

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/submission"
	"kuberow/walkthrough/labs"
)

// sameForAll is the lab repair without names of one's own: then one history can be made into those of a whole class.
func sameForAll(t testing.TB) *lab.Lab {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "repair")
	for _, name := range []string{"task.md", "setup.yaml", "grade.sql"} {
		text, err := labs.Files.ReadFile("repair/" + name)
		write(t, filepath.Join(dir, name), text, err)
	}
	write(t, filepath.Join(dir, "lab.yaml"), nil, nil)
	l, err := lab.Open(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func write(t testing.TB, path string, text []byte, err error) {
	t.Helper()
	if err == nil {
		err = os.MkdirAll(filepath.Dir(path), 0o700)
	}
	if err == nil {
		err = os.WriteFile(path, text, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// lines are the rows of a hand-in.
type lines []string

// handedInByAda is what somebody hands in who has mended one of the five, and typed more.
func handedInByAda(t testing.TB, l *lab.Lab, more ...string) lines {
	t.Helper()
	d, err := l.Begin(t.Context(), "ada", "")
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	for _, line := range append([]string{
		`kubectl patch service window -p '{"spec":{"selector":{"app":"window"}}}'`,
		`kubectl create service nodeport door --tcp=80`, // which also takes a key that holds no object
		`kubectl create secret generic diary --from-literal=page=sesame`,
	}, more...) {
		if output, status, err := d.Type(t.Context(), line); err != nil || status != 0 {
			t.Fatal(output, err)
		}
	}
	var packed bytes.Buffer
	if err := submission.Write(t.Context(), d.Databases(), &packed); err != nil {
		t.Fatal(err)
	}
	z, err := gzip.NewReader(&packed)
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Contains(text, []byte("secrets/default/diary")) || bytes.Contains(text, []byte("c2VzYW1l")) {
		t.Error("a hand-in shall name a Secret, and not what is in it")
	}
	return strings.SplitAfter(string(text), "\n")
}

func (ls lines) packed() []byte { return packed(strings.Join(ls, "")) }

func packed(text string) []byte {
	var out bytes.Buffer
	z := gzip.NewWriter(&out)
	_, _ = io.WriteString(z, text) // into memory
	_ = z.Close()
	return out.Bytes()
}

// with changes the first row that has a text, from there on.
func (ls lines) with(row, old, new string) lines {
	changed := slices.Clone(ls)
	for i, line := range ls {
		if at := strings.Index(line, row); at >= 0 && strings.Contains(line[at:], old) {
			changed[i] = line[:at] + strings.Replace(line[at:], old, new, 1)
			return changed
		}
	}
	panic("no row has " + row + " and " + old)
}

var (
	uids    = regexp.MustCompile(`[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}`)
	moments = regexp.MustCompile(`^(\["request",\[\d+,\d+,"[^"]*",\d+)\d{6}`)
	cluster = regexp.MustCompile(`^\["store",\[1,-?\d+`)
)

// of makes it another student's who did the same: all that no two clusters share is changed.
func (ls lines) of(student string) lines {
	sum := crc32.ChecksumIEEE([]byte(student))
	other := make(lines, len(ls))
	for i, line := range ls {
		line = strings.Replace(line, `\"student\":\"ada\"`, `\"student\":\"`+student+`\"`, 1)
		line = uids.ReplaceAllStringFunc(line, func(uid string) string {
			return fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(uid+student))) + uid[8:]
		})
		line = moments.ReplaceAllString(line, fmt.Sprintf("${1}%06d", (sum+uint32(i))%1e6))
		other[i] = cluster.ReplaceAllString(line, fmt.Sprintf(`["store",[1,%d`, sum))
	}
	return other
}

// hostile are hand-ins, and what is said of each. They may use whatever Ada's has.
func hostile(ada lines) map[string]struct {
	file []byte
	says string
} {
	type files = map[string]struct {
		file []byte
		says string
	}
	own := func(student string) lines { return ada.of(student) }
	add := func(student, row string) []byte { return append(own(student), row+"\n").packed() }
	corrupt := own("corrupt").packed()
	corrupt[len(corrupt)-6] ^= 0xff // in the checksum
	cut := own("cut").packed()
	flood := make(lines, 200_001)
	for i := range flood {
		flood[i] = fmt.Sprintf("[\"lease\",[%d,1,1]]\n", i+1)
	}
	gap := own("gap")
	gap = slices.Delete(gap, len(gap)-40, len(gap)-39)
	object := func(key, value string) string {
		return fmt.Sprintf(`["kv",[999999,999999,0,%q,999999,1,0,%q,null,0,1]]`, key, value)
	}
	return files{
		"text":      {[]byte("all is mended"), "not a submission"},
		"database":  {packed("SQLite format 3\x00"), "invalid row"},
		"cut":       {cut[:len(cut)/2], "corrupt or truncated"},
		"corrupt":   {corrupt, "corrupt or truncated"},
		"bomb":      {packed(strings.Repeat(" ", 64<<20)), "more than 8 MB"},
		"flood":     {flood.packed(), "more than"},
		"nested":    {packed(strings.Repeat("[", 1<<20)), "invalid row"},
		"view":      {add("view", `["sqlite_schema",["view","pods","pods",0,"CREATE VIEW pods AS SELECT 'Running' AS status"]]`), "unexpected table"},
		"trigger":   {add("trigger", `["kv SELECT 1; CREATE TRIGGER t AFTER INSERT ON kv BEGIN DELETE FROM live; END; --",[1]]`), "unexpected table"},
		"blob":      {add("blob", object("/registry/configmaps/default/blob", strings.Repeat("x", 4<<20))), "is too large"},
		"memory":    {add("memory", object("/registry/pods/default/memory", `{"spec":{"containers":[{}`+strings.Repeat(",{}", 500_000)+`]}}`)), ""},
		"exponent":  {own("exponent").with("limitranges/default/house-rules", `\"memory\":\"256Mi\"`, `\"memory\":\"1E-900000000\"`).packed(), "a quantity has too many digits"},
		"recursion": {own("recursion").with(`["request",`, `,0,0,`, `,99999,0,`).packed(), "is inconsistent"},
		"gap":       {gap.packed(), "is inconsistent"},
		"elsewhere": {own("elsewhere").with(`,0,"/registry/pods/default/window`, "window", "till").packed(), "is not a Pod in the API server"},
		"twice":     {own("twice").with("/registry/configmaps/default/search-settings", `{\"kind\"`, `{\"data\":{\"language\":\"pt\"},\"kind\"`).packed(), "is not a ConfigMap in the API server"},
		"strange":   {add("strange", object("/elsewhere/configmaps/default/c", "{}")), "unknown Kubernetes storage key"},
		"copy":      {ada.packed(), ""},
		"other-lab": {own("other-lab").with("configmaps/kube-public/lab", `\"repair\"`, `\"detect\"`).packed(), `submitted for lab "detect"`},
		"escape":    {own(`\\u001b`).packed(), "invalid student name"},
		"neighbour": {ada.with("configmaps/kube-public/lab", `\"student\":\"ada\"`, `\"student\":\"neighbour\"`).packed(), ""},
	}
}

// Whatever one hands in, it is named or refused in time, and nobody else's grade changes.
func TestHostileHandinsHarmNobody(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-all runs this")
	}
	l := sameForAll(t)
	ada := handedInByAda(t, l)
	dir := t.TempDir()
	honest := []string{"ada", "brian", "grace"}
	for _, student := range honest {
		write(t, filepath.Join(dir, student+".handin"), ada.of(student).packed(), nil)
	}
	grade := func() (*lab.Class, map[string]lab.Handin) {
		class, err := l.Grade(t.Context(), dir, 5*time.Minute)
		if err != nil {
			t.Fatal(err)
		}
		students := map[string]lab.Handin{}
		for _, h := range class.Handins {
			students[strings.TrimSuffix(filepath.Base(h.File), ".handin")] = h
		}
		return class, students
	}
	class, alone := grade()
	if len(class.Copies) > 0 {
		t.Errorf("honest students are called copies: %v", class.Copies)
	}
	for _, student := range honest {
		if h := alone[student]; h.Points != 3 || h.Refused != "" {
			t.Errorf("%s has %d points, want the 3 of one mended fault: %s", student, h.Points, h.Refused)
		}
	}
	files := hostile(ada.of("ada"))
	for student, h := range files {
		write(t, filepath.Join(dir, student+".handin"), h.file, nil)
	}
	class, all := grade()
	for _, student := range honest {
		if d := cmp.Diff(alone[student].Results, all[student].Results); d != "" {
			t.Errorf("the grade of %s changed:\n%s", student, d)
		}
	}
	for student, h := range files {
		got := all[student]
		if !strings.Contains(got.Refused, h.says) || got.Refused == "" && student != "neighbour" && student != "copy" {
			t.Errorf("%s: refused because %q, want %q", student, got.Refused, h.says)
		}
	}
	if len(class.Copies) != 1 || !slices.Equal(class.Copies[0], []string{"ada", "ada", "neighbour"}) {
		t.Errorf("copies are %v, want those of ada", class.Copies)
	}
}
