package main

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	_ "embed"
	"encoding/pem"
	"fmt"
	"log"
	"os"
	"path/filepath"

	"kuberow/walkthrough/manual/book"
)

//go:embed mystery-spoilers.sh
var crime string

var suspects = []string{"ana", "ben", "cleo", "dan"}

func updateMystery(ctx context.Context, kuberow, file string) error {
	database, err := stageMystery(ctx, kuberow)
	if err != nil {
		return err
	}
	compressed, err := compress(database)
	if err != nil {
		return err
	}
	log.Printf("rebuild kuberow, and then update %s.md and the checksum in its accusation", book.Mystery)
	return os.WriteFile(file, compressed, 0o644)
}

// stageMystery has the suspects act on a new cluster, each with a certificate of their own, and returns its database.
func stageMystery(ctx context.Context, kuberow string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	w, err := newWorkspace(kuberow)
	if err != nil {
		return nil, err
	}
	defer w.close()
	if err := w.serve(ctx); err != nil {
		return nil, err
	}
	for _, name := range suspects {
		if err := w.issueCertificate(name); err != nil {
			return nil, err
		}
	}
	if output, err := w.command(ctx, crime).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("%w: %s", err, output)
	}
	file := filepath.Join(w.dir, book.MysteryDatabase)
	if err := copyDatabase(ctx, filepath.Join(w.dir, book.DefaultDatabase), file); err != nil {
		return nil, err
	}
	database, err := os.ReadFile(file)
	if holdsCredential(database) {
		return nil, errCredential
	}
	return database, err
}

// issueCertificate writes a user's certificate and key to NAME.pem. A CertificateSigningRequest would leave the
// certificate in the database.
func (w *workspace) issueCertificate(name string) error {
	pki := filepath.Join(w.dir, ".kuberow", "pki")
	ca, err := tls.LoadX509KeyPair(filepath.Join(pki, "ca.crt"), filepath.Join(pki, "ca.key"))
	if err != nil {
		return err
	}
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return err
	}
	template := &x509.Certificate{
		Subject:     pkix.Name{CommonName: name, Organization: []string{"staff"}},
		NotBefore:   ca.Leaf.NotBefore,
		NotAfter:    ca.Leaf.NotAfter,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	certificate, err := x509.CreateCertificate(rand.Reader, template, ca.Leaf, public, ca.PrivateKey)
	if err != nil {
		return err
	}
	key, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		return err
	}
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})
	text = append(text, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})...)
	return os.WriteFile(filepath.Join(w.dir, name+".pem"), text, 0o600)
}
