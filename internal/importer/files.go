package importer

import (
	"context"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"kuberow/internal/importer/dump"
)

func (c *Copy) readFiles(ctx context.Context, into *spool) error {
	for _, argument := range c.options.Files {
		paths, err := expand(argument)
		if err != nil {
			return err
		}
		for _, path := range paths {
			if err := c.readFile(ctx, path, into); err != nil {
				return err
			}
		}
	}
	return nil
}

// expand returns the JSON and YAML files below a directory, without hidden ones, or else the path itself.
func expand(root string) (paths []string, err error) {
	if info, err := os.Stat(root); err != nil || !info.IsDir() {
		return []string{root}, nil
	}
	root += string(filepath.Separator) // follows a link to a directory
	err = filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || path == root {
			return err
		}
		hidden, extension := strings.HasPrefix(entry.Name(), "."), strings.ToLower(filepath.Ext(path))
		if hidden && entry.IsDir() {
			return fs.SkipDir
		}
		if !hidden && !entry.IsDir() && slices.Contains([]string{".json", ".yaml", ".yml"}, extension) {
			paths = append(paths, path)
		}
		return nil
	})
	return paths, err
}

func (c *Copy) readFile(ctx context.Context, path string, into *spool) (err error) {
	var file io.ReadCloser
	if path == "-" {
		path, file = "standard input", closable(c.options.Stdin)
	} else if file, err = os.Open(path); err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	defer context.AfterFunc(ctx, func() { _ = file.Close() })()
	return dump.Read(path, file, c.collect(path, into))
}

// closable returns a reader whose Close interrupts a blocked Read, which closing a terminal does not.
func closable(in io.Reader) io.ReadCloser {
	r, w := io.Pipe()
	go func() {
		_, err := io.Copy(w, in)
		_ = w.CloseWithError(err)
	}()
	return r
}

// collect returns a visitor that adds objects to the spool.
func (c *Copy) collect(from string, into *spool) func(dump.Object) error {
	return func(raw dump.Object) error {
		c.report.progress("Reading %s (%d objects so far)", from, len(into.entries))
		if o := c.accept(from, raw); o != nil {
			return into.add(o)
		}
		return nil
	}
}
