package login

import (
	"encoding/base64"
	"fmt"

	"kuberow/internal/model/nodeos"
)

// kubeconfig names the CA's file, so that an edited copy still works in a fork, which has another CA.
const kubeconfig = `apiVersion: v1
clusters:
- cluster:
    certificate-authority: %s
    server: https://%s:6443
  name: kubernetes
contexts:
- context:
    cluster: kubernetes
    user: kubernetes-admin
  name: kubernetes-admin@kubernetes
current-context: kubernetes-admin@kubernetes
kind: Config
users:
- name: kubernetes-admin
  user:
    client-certificate-data: %s
    client-key-data: %s
`

// Files returns the administrator's files on a node.
func Files(node, controlPlane string) []nodeos.File {
	encode := base64.StdEncoding.EncodeToString
	config := fmt.Appendf(nil, kubeconfig, nodeos.CAFile, controlPlane,
		encode([]byte(nodeos.AdminCertificate)), encode([]byte(nodeos.AdminKey)))
	files := []nodeos.File{
		{Path: "/root/.kube/config", Mode: 0o600, Data: config},
		{Path: "/root/.bashrc", Mode: 0o644, Data: []byte("# Interactive shells run this file.\nalias logout=exit\n")},
	}
	if node == controlPlane {
		files = append(files, nodeos.File{Path: "/etc/kubernetes/admin.conf", Mode: 0o600, Data: config})
	}
	return files
}
