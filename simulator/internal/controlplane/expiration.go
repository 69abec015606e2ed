package controlplane

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"k8s.io/apimachinery/pkg/util/duration"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/openssl"
)

// checkExpiration is kubeadm certs check-expiration. It prints the dates that openssl shows for the same files.
func (pl *Plane) checkExpiration(p *kernel.Process) int {
	certificates := "CERTIFICATE\tEXPIRES\tRESIDUAL TIME\n"
	authorities := "\nCERTIFICATE AUTHORITY\tEXPIRES\tRESIDUAL TIME\n"
	for _, file := range slices.Sorted(maps.Keys(pl.files)) {
		if strings.HasSuffix(file, "ca.crt") {
			authorities += pl.expirationRow(p, file)
		} else if strings.HasSuffix(file, ".crt") {
			certificates += pl.expirationRow(p, file)
		}
	}
	table := tabwriter.NewWriter(p.Stdout(), 0, 0, 3, ' ', 0)
	_, _ = fmt.Fprint(table, certificates, authorities) // Flush reports the error
	if err := table.Flush(); err != nil {
		return p.Errorf("%v", err)
	}
	_, _ = fmt.Fprintln(p.Stderr(), "kuberow: a placeholder lasts as long as the cluster's CA, "+
		"where kubeadm's certificates last a year. Those in kubeconfigs are not listed.")
	return 0
}

func (pl *Plane) expirationRow(p *kernel.Process, file string) string {
	name := strings.NewReplacer(pkiDir, "", "/", "-", ".crt", "").Replace(file)
	content, err := p.ReadFile(file)
	certificate := openssl.Parse(content)
	if certificate == nil {
		certificate = pl.Certificate(Identify(content), "")
	}
	if err != nil || certificate == nil {
		return "!MISSING! " + name + "\t\t\n"
	}
	end := certificate.NotAfter.UTC()
	left := duration.ShortHumanDuration(end.Sub(p.Now()))
	return fmt.Sprintf("%s\t%s\t%s\n", name, end.Format("Jan 02, 2006 15:04 MST"), left)
}
