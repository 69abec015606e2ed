package runner

import (
	"archive/zip"
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/api/auth"
	"kuberow/internal/base/atomicfile"
	"kuberow/walkthrough/classroom/hub/workspace"
	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/play"
)

// The handout of an exam is a zip file with the task, the starter files and a kubeconfig.

const (
	examUser       = "student"
	examDir        = workspace.Home + "/exam" // in both containers
	examAddress    = "127.0.0.1:6443"         // of the tunnel, in the shell's container
	kubeconfigFile = ".kuberow/kubeconfig"
)

func packHandout(
	ctx context.Context, l *lab.Lab, d *play.Desk, kubeconfig []byte,
) (handout []byte, task string, err error) {
	dir, err := os.MkdirTemp("", "handout-")
	if err != nil {
		return nil, "", err
	}
	defer os.RemoveAll(dir)
	if task, err = l.WriteStudentFiles(ctx, d, dir); err != nil {
		return nil, "", err
	}
	if err := replaceFile(filepath.Join(dir, kubeconfigFile), kubeconfig); err != nil {
		return nil, "", err
	}
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	err = errors.Join(archive.AddFS(os.DirFS(dir)), archive.Close())
	return packed.Bytes(), task, err
}

// unpackHandout writes the files that are missing. An existing one may hold the student's work.
func unpackHandout(handout, dir string) error {
	archive, err := zip.OpenReader(handout)
	if err != nil {
		return err
	}
	defer archive.Close()
	for _, file := range archive.File {
		path := filepath.Join(dir, file.Name)
		_, err := os.Lstat(path)
		if !errors.Is(err, fs.ErrNotExist) || file.Mode().IsDir() {
			continue
		}
		data, err := fs.ReadFile(archive, file.Name)
		if err != nil {
			return err
		}
		if err := atomicfile.Write(path, data, atomicfile.Options{Perm: file.Mode().Perm(), DirPerm: 0o700}); err != nil {
			return err
		}
	}
	return nil
}

// examKubeconfig returns the student's kubeconfig for the cluster in a data directory, and that cluster's address.
func examKubeconfig(dataDir string) (kubeconfig []byte, apiServer string, err error) {
	admin, err := clientcmd.BuildConfigFromFlags("", filepath.Join(dataDir, "kubeconfig"))
	if err != nil {
		return nil, "", err
	}
	user, err := examCredentials(filepath.Join(dataDir, "pki"))
	if err != nil {
		return nil, "", err
	}
	config := clientcmdapi.NewConfig()
	config.Clusters["exam"] = &clientcmdapi.Cluster{
		Server: "https://" + examAddress, CertificateAuthorityData: admin.CAData,
	}
	config.AuthInfos[examUser] = user
	config.Contexts["exam"] = &clientcmdapi.Context{Cluster: "exam", AuthInfo: examUser}
	config.CurrentContext = "exam"
	kubeconfig, err = clientcmd.Write(*config)
	return kubeconfig, strings.TrimPrefix(admin.Host, "https://"), err
}

// examCredentials signs a certificate directly, because a CertificateSigningRequest would be in the graded history.
func examCredentials(pki string) (*clientcmdapi.AuthInfo, error) {
	ca, err := tls.LoadX509KeyPair(filepath.Join(pki, "ca.crt"), filepath.Join(pki, "ca.key"))
	if err != nil {
		return nil, err
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: examUser}, NotBefore: ca.Leaf.NotBefore, NotAfter: ca.Leaf.NotAfter,
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	certificate, err := x509.CreateCertificate(rand.Reader, template, ca.Leaf, key.Public(), ca.PrivateKey)
	if err != nil {
		return nil, err
	}
	encoded, err := auth.EncodeKey(key)
	return &clientcmdapi.AuthInfo{ClientCertificateData: auth.EncodeCertificate(certificate), ClientKeyData: encoded}, err
}
