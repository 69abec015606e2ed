package integration

import (
	"path/filepath"
	"testing"

	"github.com/go-git/go-git/v5"
	"github.com/go-git/go-git/v5/plumbing/object"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"

	"kuberow/walkthrough/inspect/gitexport"
)

// asFiles are objects as a repository holds them: without Secrets, and without what kubectl does not print.
func asFiles(seen objects) objects {
	files := objects{}
	for name, text := range seen {
		o := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(text), &o.Object); err != nil {
			panic(err) // it was made by textOf
		}
		if o.GetKind() != "Secret" {
			o.SetManagedFields(nil)
			files[name] = textOf(o)
		}
	}
	return files
}

// committed are the commits of a repository by revision.
type committed map[int64]*object.Commit

func commitsOf(t *testing.T, dir string) committed {
	t.Helper()
	r, err := git.PlainOpen(dir)
	if err != nil {
		t.Fatal(err)
	}
	log, err := r.Log(&git.LogOptions{})
	if err != nil {
		t.Fatal(err)
	}
	found := committed{}
	_ = log.ForEach(func(c *object.Commit) error {
		revision, err := gitexport.RevisionOf(c)
		found[revision] = c
		return err
	})
	return found
}

func (c committed) at(t *testing.T, revision int64) objects {
	t.Helper()
	for c[revision] == nil { // one that only changed Secrets has no commit
		revision--
	}
	files, err := c[revision].Files()
	if err != nil {
		t.Fatal(err)
	}
	found := objects{}
	err = files.ForEach(func(f *object.File) error {
		text, err := f.Contents()
		if err != nil {
			return err
		}
		o := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(text), &o.Object); err != nil {
			return err
		}
		found[filepath.Base(filepath.Dir(f.Name))+"/"+o.GetNamespace()+"/"+o.GetName()] = textOf(o)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}
