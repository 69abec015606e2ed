package manifests

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Each case prepares a repository with Git's commands, and then changes p.yaml in the folder that it checks.
func TestUncommittedInOtherKindsOfRepository(t *testing.T) {
	needGit(t)
	const (
		commit   = "add .; commit -qm work; "
		plain    = "init -q; " + commit
		extended = plain + "config core.repositoryFormatVersion 1; config extensions."
		partial  = plain + "config uploadpack.allowFilter true; clone -q --no-local --sparse --filter="
		changed  = "[p.yaml (changed)]"
	)
	for name, c := range map[string]struct{ commands, folder, want string }{
		"worktree settings": {plain + "config extensions.worktreeConfig true", "", changed},
		"precious objects":  {extended + "preciousObjects true", "", changed},
		"partial clone":     {extended + "partialClone origin", "", changed},
		"explicit SHA-1":    {extended + "objectFormat sha1", "", changed},
		"explicit files":    {extended + "refStorage files", "", changed},
		"submodule paths":   {extended + "submodulePathConfig true", "", changed},
		"packed":            {plain + "gc -q", "", changed},
		"linked worktree":   {plain + "worktree add -q other; config extensions.worktreeConfig true", "other", changed},
		"submodule":         {plain + "-c protocol.file.allow=always submodule -q add ./ other", "other", changed},
		"sparse":            {plain + "sparse-checkout init --cone", "", "[db/q.yaml (not checked out) p.yaml (changed)]"},
		"sparse index": {
			plain + "sparse-checkout init --cone --sparse-index", "", "[db/q.yaml (missing) p.yaml (changed)]",
		},
		"unfetched file":   {partial + "blob:none . other", "other", "db/q.yaml: object not found"},
		"unfetched folder": {partial + "tree:0 --no-checkout . other", "other", "object not found"},
		"SHA-256":          {"init -q --object-format=sha256; " + commit, "", "objectformat=sha256 is not supported"},
		"reftable":         {extended + "refStorage reftable", "", "refStorage=reftable is not supported"},
		"unknown":          {extended + "future true", "", "future=true is not supported"},
		"later format":     {plain + "config core.repositoryFormatVersion 2", "", "version 2"},
	} {
		t.Run(name, func(t *testing.T) {
			root := writeTree(t, tree{"p.yaml": object("Pod", "p"), "db/q.yaml": object("Pod", "q")})
			for command := range strings.SplitSeq(strings.TrimSuffix(c.commands, "; "), "; ") {
				runGit(t, root, strings.Fields(command)...)
			}
			dir := filepath.Join(root, c.folder)
			must(t, os.WriteFile(filepath.Join(dir, "p.yaml"), []byte(object("Pod", "edited")), 0o600))
			t.Setenv("PATH", "") // Git must not be needed
			differences, err := parse(t, One(dir), Options{}).Uncommitted(dir)
			if got := fmt.Sprint(differences, err); !strings.Contains(got, c.want) {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}
