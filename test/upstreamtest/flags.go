package upstreamtest

// ServingFlags returns the flags that kube-apiserver and kuberow share. They name the files of [WriteCredentials].
func ServingFlags(port string) []string {
	return []string{
		"--bind-address=127.0.0.1", "--secure-port=" + port,
		"--tls-cert-file=" + certFile, "--tls-private-key-file=" + keyFile, "--token-auth-file=" + tokenFile,
		"--service-account-issuer=https://kubernetes.default.svc",
		"--service-account-key-file=" + keyFile, "--service-account-signing-key-file=" + keyFile,
		"--service-cluster-ip-range=10.96.0.0/16",
	}
}

// APIServerFlags returns what kube-apiserver needs in addition. Its endpoint reconciler rejects a loopback address.
func APIServerFlags(etcdURL string) []string {
	return []string{"--etcd-servers=" + etcdURL, "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none"}
}

// EtcdFlags returns the flags of one member. cluster lists all members as NAME=PEER_URL, separated by commas.
func EtcdFlags(name, clientURL, peerURL, cluster string) []string {
	return []string{
		"--name=" + name, "--listen-client-urls=" + clientURL, "--advertise-client-urls=" + clientURL,
		"--listen-peer-urls=" + peerURL, "--initial-advertise-peer-urls=" + peerURL, "--initial-cluster=" + cluster,
	}
}
