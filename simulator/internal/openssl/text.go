package openssl

import (
	"cmp"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"slices"
	"strings"
	"time"

	"kuberow/simulator/internal/kernel"
)

const textFormat = `Certificate:
    Data:
        Version: %d (0x%x)
        Issuer: %s
        Validity
            Not Before: %s
            Not After : %s
        Subject: %s
        X509v3 extensions:
%s    kuberow: the serial number, public key, signature and other extensions are not shown
`

func text(c *x509.Certificate) string {
	var listed strings.Builder
	for _, e := range extensions(c) {
		listed.WriteString(e.format("            "))
	}
	return fmt.Sprintf(textFormat, c.Version, c.Version-1, distinguishedName(c.Issuer),
		date(c.NotBefore), date(c.NotAfter), distinguishedName(c.Subject), &listed)
}

func date(t time.Time) string { return t.UTC().Format("Jan _2 15:04:05 2006") + " GMT" }

var attributeNames = map[string]string{
	"2.5.4.3": "CN", "2.5.4.6": "C", "2.5.4.7": "L", "2.5.4.8": "ST", "2.5.4.10": "O", "2.5.4.11": "OU",
	"1.2.840.113549.1.9.1": "emailAddress",
}

func distinguishedName(name pkix.Name) string {
	attributes := name.Names // set only in a parsed certificate
	if attributes == nil {
		attributes = slices.Concat(name.ToRDNSequence()...)
	}
	var parts []string
	for _, a := range attributes {
		id := a.Type.String()
		parts = append(parts, fmt.Sprintf("%s = %v", cmp.Or(attributeNames[id], id), a.Value))
	}
	return strings.Join(parts, ", ")
}

// extension has no values if the certificate lacks it.
type extension struct {
	name, title string
	critical    bool
	values      []string
}

func (e extension) format(indent string) string {
	if len(e.values) == 0 {
		return ""
	}
	heading := indent + "X509v3 " + e.title + ": "
	if e.critical {
		heading += "critical"
	}
	return heading + "\n" + indent + "    " + strings.Join(e.values, ", ") + "\n"
}

func extensions(c *x509.Certificate) []extension {
	// A model has no encoded extensions, and gets kubeadm's choice.
	critical := map[string]bool{"2.5.29.15": true, "2.5.29.19": true}
	for _, e := range c.Extensions {
		critical[e.Id.String()] = e.Critical
	}
	return []extension{
		{"keyUsage", "Key Usage", critical["2.5.29.15"], keyUsages(c)},
		{"extendedKeyUsage", "Extended Key Usage", critical["2.5.29.37"], purposes(c)},
		{"basicConstraints", "Basic Constraints", critical["2.5.29.19"], constraints(c)},
		{"subjectAltName", "Subject Alternative Name", critical["2.5.29.17"], alternativeNames(c)},
	}
}

func selectExtensions(p *kernel.Process, c *x509.Certificate, names []string) string {
	all := extensions(c)
	for _, name := range names {
		if !slices.ContainsFunc(all, func(e extension) bool { return e.name == name }) {
			p.Exit(p.NotSimulated("openssl x509 -ext %s", name))
		}
	}
	var listed strings.Builder
	for _, e := range all {
		if slices.Contains(names, e.name) {
			listed.WriteString(e.format(""))
		}
	}
	return cmp.Or(listed.String(), "No extensions in certificate\n")
}

func keyUsages(c *x509.Certificate) (names []string) {
	for bit, name := range []string{
		"Digital Signature", "Non Repudiation", "Key Encipherment", "Data Encipherment", "Key Agreement",
		"Certificate Sign", "CRL Sign", "Encipher Only", "Decipher Only",
	} {
		if c.KeyUsage&(1<<bit) != 0 {
			names = append(names, name)
		}
	}
	return names
}

func purposes(c *x509.Certificate) (names []string) {
	known := map[x509.ExtKeyUsage]string{
		x509.ExtKeyUsageServerAuth: "TLS Web Server Authentication",
		x509.ExtKeyUsageClientAuth: "TLS Web Client Authentication",
	}
	for _, usage := range c.ExtKeyUsage {
		names = append(names, cmp.Or(known[usage], usage.OID().String()))
	}
	for _, id := range c.UnknownExtKeyUsage {
		names = append(names, id.String())
	}
	return names
}

func constraints(c *x509.Certificate) []string {
	switch {
	case !c.BasicConstraintsValid:
		return nil
	case !c.IsCA:
		return []string{"CA:FALSE"}
	case c.MaxPathLen > 0 || c.MaxPathLenZero:
		return []string{"CA:TRUE", fmt.Sprint("pathlen:", c.MaxPathLen)}
	}
	return []string{"CA:TRUE"}
}

func alternativeNames(c *x509.Certificate) (names []string) {
	for _, name := range c.DNSNames {
		names = append(names, "DNS:"+name)
	}
	for _, address := range c.EmailAddresses {
		names = append(names, "email:"+address)
	}
	for _, address := range c.IPAddresses {
		names = append(names, "IP Address:"+address.String())
	}
	for _, uri := range c.URIs {
		names = append(names, "URI:"+uri.String())
	}
	return names
}
