// Command archive packs the binaries of make release. For each DIR/kuberow-OS-ARCH, it writes an archive that also
// has the files of the directory EXTRAS. DIR/SHA256SUMS lists the checksums of the binaries and the archives.
//
// It exists so that a release needs only Go and make: zip and sha256sum are missing on many systems.
package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log"
	"os"
	"path/filepath"
	"strings"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) != 3 {
		log.Fatal("usage: archive DIR EXTRAS")
	}
	if err := release(os.Args[1], os.Args[2]); err != nil {
		log.Fatal(err)
	}
}

func release(dir, extras string) error {
	binaries, err := fs.Glob(os.DirFS(dir), "kuberow-*")
	if err != nil {
		return err
	}
	var sums []byte
	for _, name := range binaries {
		binary, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return err
		}
		// Underscores keep the archives apart from the bare binaries, which the class port offers for download.
		folder, windows := strings.CutSuffix(strings.ReplaceAll(name, "-", "_"), ".exe")
		program := "kuberow"
		archiveName := folder + ".tar.gz"
		write := writeTarGz
		if windows {
			program = "kuberow.exe"
			archiveName = folder + ".zip"
			write = writeZip
		}
		staging := filepath.Join(dir, "staging")
		var archive bytes.Buffer
		err = errors.Join(
			os.CopyFS(filepath.Join(staging, folder), os.DirFS(extras)),
			os.WriteFile(filepath.Join(staging, folder, program), binary, 0o755),
			write(&archive, os.DirFS(staging)),
			os.RemoveAll(staging))
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(dir, archiveName), archive.Bytes(), 0o644); err != nil {
			return err
		}
		sums = fmt.Appendf(sums, "%x  %s\n", sha256.Sum256(binary), name)
		sums = fmt.Appendf(sums, "%x  %s\n", sha256.Sum256(archive.Bytes()), archiveName)
	}
	return os.WriteFile(filepath.Join(dir, "SHA256SUMS"), sums, 0o644)
}

func writeTarGz(w io.Writer, files fs.FS) error {
	compressed := gzip.NewWriter(w)
	archive := tar.NewWriter(compressed)
	return errors.Join(archive.AddFS(files), archive.Close(), compressed.Close())
}

func writeZip(w io.Writer, files fs.FS) error {
	archive := zip.NewWriter(w)
	return errors.Join(archive.AddFS(files), archive.Close())
}
