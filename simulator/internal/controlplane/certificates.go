package controlplane

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"net"
	"net/netip"
	"strings"

	"kuberow/internal/model/nodeos"
	"kuberow/simulator/internal/openssl"
)

// The certificates on a node are placeholders. Their models have the names and purposes that kubeadm gives
// them, and no key or signature.

const (
	clusterCA = "" // stands for the name in ca.crt
	etcdCA    = "etcd-ca"
	proxyCA   = "front-proxy-ca"

	forClient = x509.ExtKeyUsageClientAuth
	forServer = x509.ExtKeyUsageServerAuth
)

// Certificate returns the model for a name that Identify returned, or nil if that is no certificate.
func (pl *Plane) Certificate(name, clusterDomain string) *x509.Certificate {
	switch name {
	case "etcd/ca.crt":
		return pl.authority(etcdCA)
	case "front-proxy-ca.crt":
		return pl.authority(proxyCA)
	case "apiserver.crt":
		c := pl.issue(clusterCA, "kube-apiserver", forServer)
		addHosts(c, pl.name, "kubernetes", "kubernetes.default", "kubernetes.default.svc",
			"kubernetes.default.svc."+clusterDomain)
		services, _, _ := strings.Cut(pl.components[nodeos.APIServer].defaults["service-cluster-ip-range"], ",")
		if prefix, err := netip.ParsePrefix(services); err == nil {
			addHosts(c, prefix.Masked().Addr().Next().String())
		}
		addHosts(c, pl.node)
		return c
	case "etcd/server.crt", "etcd/peer.crt":
		c := pl.issue(etcdCA, pl.name, forServer, forClient)
		addHosts(c, pl.name, "localhost", pl.node, "127.0.0.1")
		return c
	case "etcd/healthcheck-client.crt":
		return pl.issue(etcdCA, "kube-etcd-healthcheck-client", forClient)
	case "apiserver-etcd-client.crt":
		return pl.issue(etcdCA, "kube-apiserver-etcd-client", forClient)
	case "front-proxy-client.crt":
		return pl.issue(proxyCA, "front-proxy-client", forClient)
	case "apiserver-kubelet-client.crt":
		return pl.user("kube-apiserver-kubelet-client", "kubeadm:cluster-admins")
	case "admin.crt":
		return pl.user("kubernetes-admin", "kubeadm:cluster-admins")
	}
	return nil
}

// KubeletCertificate returns the model of a kubelet's client certificate.
func (pl *Plane) KubeletCertificate(node string) *x509.Certificate {
	return pl.user("system:node:"+node, "system:nodes")
}

func (pl *Plane) user(name, group string) *x509.Certificate {
	c := pl.issue(clusterCA, name, forClient)
	c.Subject.Organization = []string{group}
	return c
}

func (pl *Plane) authority(name string) *x509.Certificate {
	c := pl.issue(name, name)
	c.IsCA = true
	c.KeyUsage |= x509.KeyUsageCertSign
	addHosts(c, name)
	return c
}

// issue uses the dates of the cluster's CA, because a placeholder works for as long as the cluster does.
func (pl *Plane) issue(issuer, name string, purposes ...x509.ExtKeyUsage) *x509.Certificate {
	c := &x509.Certificate{
		Version: 3, Subject: pkix.Name{CommonName: name}, BasicConstraintsValid: true,
		KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageKeyEncipherment, ExtKeyUsage: purposes,
	}
	if ca := openssl.Parse(pl.files[nodeos.CAFile]); ca != nil {
		c.Issuer = ca.Subject
		c.NotBefore = ca.NotBefore
		c.NotAfter = ca.NotAfter
	}
	if issuer != clusterCA {
		c.Issuer = pkix.Name{CommonName: issuer}
	}
	return c
}

func addHosts(c *x509.Certificate, hosts ...string) {
	for _, host := range hosts {
		if address := net.ParseIP(host); address != nil {
			c.IPAddresses = append(c.IPAddresses, address)
		} else {
			c.DNSNames = append(c.DNSNames, host)
		}
	}
}
