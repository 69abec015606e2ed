// Command site writes the manual as a static site. Run it in the root of the repository, or run make site.
package main

import (
	"flag"
	"log"
	"os"
	"path/filepath"

	"kuberow/internal/manual"
)

func main() {
	log.SetFlags(0)
	dir := flag.String("o", "bin/site", "directory to create")
	source := flag.String("source", "", "URL of the repository's files, for the links that leave docs/")
	flag.Parse()
	if err := write(*dir, *source); err != nil {
		log.Fatal(err)
	}
	log.Printf("wrote the site; open %s", filepath.Join(*dir, "index.html"))
}

func write(dir, source string) error {
	m, err := manual.Load(os.DirFS("."))
	if err != nil {
		return err
	}
	site, err := m.Site(source)
	if err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o755); err != nil {
		return err
	}
	for name, content := range site {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o644); err != nil {
			return err
		}
	}
	return nil
}
