package auth

// Reading and writing of the PEM files of pki.go. A pair is its key file and
// its certificate file, each written whole under another name and renamed; a
// file that is missing or empty (the machine went down during the first start)
// counts as absent, and the pair is made again.

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"

	"kuberow/internal/base/atomicfile"
	"kuberow/internal/base/textfile"
)

// newKey makes a P-256 key: the next 32 bytes of random that are a valid scalar.
func newKey(random io.Reader) (*ecdsa.PrivateKey, error) {
	if random == nil {
		return ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	}
	scalar := make([]byte, 32)
	for {
		if err := readRandom(random, scalar); err != nil {
			return nil, err
		}
		// Only zero and numbers beyond the group's order are refused: about one in 2^32.
		if key, err := ecdsa.ParseRawPrivateKey(elliptic.P256(), scalar); err == nil {
			return key, nil
		}
	}
}

func readRandom(random io.Reader, b []byte) error {
	if random == nil {
		random = rand.Reader
	}
	if _, err := io.ReadFull(random, b); err != nil {
		return fmt.Errorf("read random bytes: %w", err)
	}
	return nil
}

// steadySigner signs deterministically whatever reader it is given.
type steadySigner struct{ *ecdsa.PrivateKey }

func (s steadySigner) Sign(_ io.Reader, digest []byte, opts crypto.SignerOpts) ([]byte, error) {
	return s.PrivateKey.Sign(nil, digest, opts)
}

func readPair(dir, name string) (Pair, bool, error) {
	key, found, err := readKey(filepath.Join(dir, name+".key"))
	if err != nil || !found {
		return Pair{}, false, err
	}
	certPEM, found, err := readFile(filepath.Join(dir, name+".crt"))
	if err != nil || !found {
		return Pair{}, false, err
	}
	cert, err := parseCertificate(certPEM)
	if err != nil {
		return Pair{}, false, fmt.Errorf("read %s: %w; move it and its key to generate new ones",
			filepath.Join(dir, name+".crt"), err)
	}
	if !key.PublicKey.Equal(cert.PublicKey) {
		return Pair{}, false, nil // one half is of an interrupted renewal
	}
	keyPEM, err := EncodeKey(key)
	return Pair{Cert: cert, Key: key, CertPEM: certPEM, KeyPEM: keyPEM}, true, err
}

func readKey(path string) (*ecdsa.PrivateKey, bool, error) {
	data, found, err := readFile(path)
	if err != nil || !found {
		return nil, false, err
	}
	block, _ := pem.Decode(data)
	if block == nil {
		return nil, false, fmt.Errorf("read %s: no PEM data found; move it and its .crt or .pub file away", path)
	}
	key, err := x509.ParseECPrivateKey(block.Bytes)
	if err != nil {
		return nil, false, fmt.Errorf("read %s: %w", path, err)
	}
	return key, true, nil
}

func readFile(path string) (data []byte, found bool, err error) {
	data, err = textfile.Read(path)
	if errors.Is(err, fs.ErrNotExist) || err == nil && len(data) == 0 {
		return nil, false, nil
	}
	if err != nil {
		return nil, false, fmt.Errorf("read pki file: %w", err)
	}
	return data, true, nil
}

// Save writes the keys and certificates that PreparePKI generated. They are durable when it returns, unless NoSync is
// set. A key is staged before its public half, so a crash never leaves sa.pub without sa.key.
func (p *PKI) Save() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := atomicfile.WriteAll(p.unsaved, atomicfile.Options{DirPerm: 0o700, NoSync: p.o.NoSync}); err != nil {
		return err
	}
	p.unsaved = nil
	return nil
}

// keyFor returns the key for a new certificate. It fails if that would replace a certificate from the user.
// A key without a matching certificate may be the user's too, so it is reused instead of replaced.
func (p *PKI) keyFor(name string, template *x509.Certificate) (*ecdsa.PrivateKey, error) {
	path := filepath.Join(p.o.Dir, name)
	key, hasKey, keyErr := readKey(path + ".key")
	text, hasCert, certErr := readFile(path + ".crt")
	if err := errors.Join(keyErr, certErr); err != nil {
		return nil, err
	}
	old, err := parseCertificate(text)
	if hasCert && (err != nil || !issuedHere(old, template)) {
		return nil, foreignFile(path + ".crt")
	}
	if hasKey && (!hasCert || !key.PublicKey.Equal(old.PublicKey)) {
		return key, nil
	}
	return newKey(p.o.Random)
}

// issuedHere recognizes kuberow's certificates by their subject and start date. The first release had no fixed start
// date; its certificates have Sign's 127-bit serial numbers, where kubeadm uses 63 bits and OpenSSL 159.
func issuedHere(cert, template *x509.Certificate) bool {
	bits := cert.SerialNumber.BitLen()
	return cert.Subject.String() == template.Subject.String() &&
		(cert.NotBefore.Equal(begin) || bits > 64 && bits < 128)
}

func foreignFile(path string) error {
	return fmt.Errorf("%s needs to be replaced, but was not written by kuberow; move it or use another directory", path)
}

func (p *PKI) stagePair(name string, cert *x509.Certificate, key *ecdsa.PrivateKey) (Pair, error) {
	keyPEM, err := EncodeKey(key)
	if err != nil {
		return Pair{}, err
	}
	pair := Pair{Cert: cert, Key: key, KeyPEM: keyPEM, CertPEM: EncodeCertificate(cert.Raw)}
	path := filepath.Join(p.o.Dir, name)
	if old, found, _ := readKey(path + ".key"); !found || !old.Equal(key) {
		p.unsaved = append(p.unsaved, atomicfile.File{Path: path + ".key", Data: keyPEM})
	}
	p.unsaved = append(p.unsaved, atomicfile.File{Path: path + ".crt", Data: pair.CertPEM})
	return pair, nil
}

func (p *PKI) stageKey(name string, key *ecdsa.PrivateKey) error {
	keyPEM, err := EncodeKey(key)
	if err != nil {
		return err
	}
	public, err := x509.MarshalPKIXPublicKey(key.Public())
	if err != nil {
		return fmt.Errorf("encode public key: %w", err)
	}
	path := filepath.Join(p.o.Dir, name)
	publicPEM := pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: public})
	return errors.Join(p.stageNew(path+".key", keyPEM), p.stageNew(path+".pub", publicPEM))
}

// stageNew stages one half of a pair whose other half is missing, unless that would replace a different file.
func (p *PKI) stageNew(path string, data []byte) error {
	old, found, err := readFile(path)
	if found && !bytes.Equal(old, data) {
		return fmt.Errorf("%s is one half of a key pair; restore the other half, or move it to get a new pair", path)
	}
	p.unsaved = append(p.unsaved, atomicfile.File{Path: path, Data: data})
	return err
}

// EncodeKey gives a key as PEM.
func EncodeKey(key *ecdsa.PrivateKey) ([]byte, error) {
	der, err := x509.MarshalECPrivateKey(key)
	if err != nil {
		return nil, fmt.Errorf("encode key: %w", err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der}), nil
}

// EncodeCertificate gives a certificate as PEM.
func EncodeCertificate(der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
}

func parseCertificate(data []byte) (*x509.Certificate, error) {
	block, _ := pem.Decode(data)
	if block == nil || block.Type != "CERTIFICATE" {
		return nil, errors.New("no certificate found")
	}
	return x509.ParseCertificate(block.Bytes)
}
