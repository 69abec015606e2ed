package gitexport_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"kuberow/walkthrough/inspect/gitexport"
)

func (s *source) wantRejected(dir, reason string) {
	s.t.Helper()
	before := contents(s.t, dir)
	_, err := gitexport.Export(s.t.Context(), s.Reader(), dir, gitexport.Options{IncludeEvents: true})
	if err == nil || !strings.Contains(err.Error(), reason) {
		s.t.Errorf("error = %v, want %q", err, reason)
	}
	if diff := cmp.Diff(before, contents(s.t, dir)); diff != "" {
		s.t.Errorf("a rejected export changed the directory:\n%s", diff)
	}
}

func TestExportRejectsOtherDirectories(t *testing.T) {
	s := newSource(t, 1)
	s.put("configmaps", "default", "a", "1")
	const reason = "not a kuberow export"

	plain := t.TempDir()
	writeFile(t, plain, ".kuberow/pki/ca.key", "mine")
	s.wantRejected(plain, reason)

	bare := t.TempDir()
	runGit(t, bare, "init", "--bare")
	s.wantRejected(bare, reason)

	project := t.TempDir()
	runGit(t, project, "init", "-b", "main")
	writeFile(t, project, ".git/objects/pack/tmp_pack_1", "a fetch in progress")
	s.wantRejected(project, reason)
	writeFile(t, project, "notes.txt", "mine")
	runGit(t, project, "add", ".")
	runGit(t, project, "commit", "-m", "Add notes\n\nRevision: 1")
	s.wantRejected(project, reason)

	export := t.TempDir()
	s.export(export)
	runGit(t, export, "switch", "-c", "mine")
	s.wantRejected(export, "git switch main")
	runGit(t, export, "switch", "main")
	writeFile(t, export, "notes.txt", "mine")
	runGit(t, export, "add", ".")
	runGit(t, export, "commit", "--amend", "--no-edit")
	s.wantRejected(export, "not made by kuberow")
}

func TestExportIntoNewRepository(t *testing.T) {
	s := newSource(t, 1)
	dir := t.TempDir()
	runGit(t, dir, "init", "-b", "main")
	for _, name := range []string{"a", "b"} {
		s.put("configmaps", "default", name, "1")
		s.export(dir)
		runGit(t, dir, "cat-file", "-e", "HEAD:default/configmaps/"+name+".yaml")
	}
}

func TestExportKeepsUserChanges(t *testing.T) {
	s := newSource(t, 1)
	dir := t.TempDir()
	outside := filepath.Join(t.TempDir(), "linked")
	for _, name := range []string{"updated", "deleted", "edited", "edited-deleted", "staged"} {
		s.put("configmaps", "default", name, "old")
	}
	s.put("configmaps", "linked", "a", "old")
	s.export(dir)
	wantClean(t, dir)

	const in = "default/configmaps/"
	mine := []string{"NOTES.md", "added.md", "blocked", in + "edited.yaml", in + "edited-deleted.yaml",
		in + "staged.yaml", in + "new.yaml", in + "folder.yaml/notes"}
	for _, name := range mine {
		writeFile(t, dir, name, "mine")
	}
	runGit(t, dir, "add", "added.md", in+"staged.yaml")
	check(t, os.Rename(filepath.Join(dir, "linked"), outside))
	check(t, os.Symlink(outside, filepath.Join(dir, "linked")))
	s.delete("configmaps/default/deleted")
	s.delete("configmaps/default/edited-deleted")

	for _, value := range []string{"second", "third"} {
		for _, name := range []string{"updated", "edited", "staged", "new", "folder"} {
			s.put("configmaps", "default", name, value)
		}
		s.put("configmaps", "linked", "a", value)
		s.put("configmaps", "blocked", "a", value)
		s.export(dir)
		files := contents(t, dir)
		for _, name := range mine {
			if files[name] != "mine" {
				t.Errorf("%s = %q, want the user's content", name, files[name])
			}
		}
		if !strings.Contains(files[in+"updated.yaml"], value) || files[in+"deleted.yaml"] != "" {
			t.Errorf("updated.yaml = %q, deleted.yaml = %q", files[in+"updated.yaml"], files[in+"deleted.yaml"])
		}
		if got := runGit(t, dir, "show", ":added.md", ":"+in+"staged.yaml"); !strings.HasPrefix(got, "mine") ||
			strings.Contains(got, "data") {
			t.Errorf("staged content = %q", got)
		}
		if got := contents(t, outside)["configmaps/a.yaml"]; !strings.Contains(got, "old") {
			t.Errorf("the export wrote through a symbolic link: %q", got)
		}
	}
}

// A clone has no marker file, like an export of an earlier release. Its files are older than its branch
// after an interrupted export.
func TestExportContinuesUnmarkedAndInterrupted(t *testing.T) {
	s := newSource(t, 1)
	dir := t.TempDir()
	clone := t.TempDir()
	s.put("configmaps", "default", "a", "1")
	s.put("configmaps", "gone", "b", "1")
	s.put("configmaps", "default", "a", "2")
	s.delete("configmaps/gone/b")
	s.export(dir)
	runGit(t, clone, "clone", dir, ".")
	runGit(t, clone, "read-tree", "--reset", "-u", "HEAD~2")
	s.put("configmaps", "default", "a", "3")
	s.export(clone)
	wantClean(t, clone)
	if got := runGit(t, clone, "rev-list", "--count", "HEAD"); got != "5\n" {
		t.Errorf("commits = %s, want 5", got)
	}
	if _, err := os.Stat(filepath.Join(clone, "gone")); err == nil {
		t.Error("an empty directory was left behind")
	}
}
