package manifests

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func runGit(t *testing.T, dir string, args ...string) string {
	t.Helper()
	options := []string{"-C", dir, "-c", "user.name=a", "-c", "user.email=a@example.com"}
	cmd := exec.CommandContext(t.Context(), "git", append(options, args...)...)
	cmd.Env = []string{"GIT_CONFIG_NOSYSTEM=1", "PATH=" + os.Getenv("PATH")}
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("git %v: %v\n%s", args, err, out)
	}
	return string(out)
}

func uncommitted(t *testing.T, dir string) []string {
	t.Helper()
	differences, err := parse(t, One(dir), Options{}).Uncommitted(dir)
	must(t, err)
	return differences
}

func needGit(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
}

// Git is the reference: exactly the manifests in its status are named, and no other file is.
func TestUncommittedAgreesWithGit(t *testing.T) {
	needGit(t)
	states := map[string]string{
		"!!": "ignored by Git", "??": "untracked", "A ": "staged", " M": "changed", " D": "deleted",
	}
	for seed := range uint64(6) {
		r := rand.New(rand.NewPCG(seed, 0))
		folder := oneOf(r, ".", "week/2")
		files := tree{".gitignore": "# local\r\n*secret*\r\n"}
		for i := range 6 {
			files[fmt.Sprintf("%s/k8s/%d.yaml", folder, i)] = object("Pod", fmt.Sprint("p", i))
		}
		root := writeTree(t, files)
		runGit(t, root, "init", "--quiet")
		runGit(t, root, "add", ".")
		if seed > 0 {
			runGit(t, root, "commit", "--quiet", "--message=work")
		}
		dir := filepath.Join(root, folder)
		for i := range min(int(seed), 5) {
			name := filepath.Join(dir, "k8s", fmt.Sprintf(oneOf(r, "%d.yaml", "new%d.yaml", "secret%d.yaml"), i))
			must(t, os.WriteFile(name, []byte(object("Pod", fmt.Sprint("edited", i))), 0o600))
		}
		if seed%2 == 1 {
			must(t, os.Remove(filepath.Join(dir, "k8s/5.yaml")))
		}
		must(t, os.WriteFile(filepath.Join(dir, "notes.txt"), []byte("not graded"), 0o600))
		var want []string
		for line := range strings.Lines(runGit(t, root, "status", "--porcelain", "--ignored", "-uall")) {
			if name, found := strings.CutSuffix(strings.TrimPrefix(line[3:], folder+"/"), ".yaml\n"); found {
				want = append(want, name+".yaml ("+states[line[:2]]+")")
			}
		}
		slices.Sort(want)
		if got := uncommitted(t, dir); len(want) == 0 || !slices.Equal(got, want) {
			t.Errorf("seed %d: got %q, want %q", seed, got, want)
		}
	}
}

func TestUncommittedFollowsWhatIsGraded(t *testing.T) {
	needGit(t)
	dir := writeTree(t, tree{
		".gitignore": ".env", "k/.env": "A=1", "k/kustomization.yaml": "secretGenerator: [{name: s, envs: [.env]}]",
		"crlf.yaml": object("Pod", "a"), "emptied.yaml": object("Pod", "b"),
		"s/kustomization.yaml": "configMapGenerator: [{name: c, files: [run.sh]}]", "s/run.sh": "true\n",
		"packed.zip": zipped(t, tree{"p.yaml": object("Pod", "c")}),
	})
	if got := uncommitted(t, dir); got != nil {
		t.Errorf("outside a repository: %q", got)
	}
	runGit(t, dir, "init", "--quiet")
	runGit(t, dir, "add", ".")
	runGit(t, dir, "commit", "--quiet", "--message=work")
	for name, text := range (tree{
		"crlf.yaml": strings.ReplaceAll(object("Pod", "a"), "\n", "\r\n"), "emptied.yaml": "# later",
		"s/run.sh": "true\r\n",
	}) {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	const want = "[emptied.yaml (changed) k/.env (ignored by Git) s/run.sh (other line endings)]"
	if got := fmt.Sprint(uncommitted(t, dir)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	must(t, os.RemoveAll(filepath.Join(dir, ".git", "objects")))
	if got, err := parse(t, One(dir), Options{}).Uncommitted(dir); err == nil {
		t.Errorf("a damaged repository gives %q, and no error", got)
	}
}
