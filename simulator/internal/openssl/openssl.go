// Package openssl implements the options of openssl x509 that display a certificate, in the format of OpenSSL 3.0.
package openssl

import (
	"crypto/x509"
	"encoding/pem"
	"io"
	"strings"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/options"
)

const (
	spec = "in= noout text subject issuer dates startdate enddate ext= checkend="

	maxInput = 1 << 20
)

// Program returns openssl. model returns the certificate for which a file is a placeholder, or nil.
func Program(model func(content []byte) *x509.Certificate) kernel.Program {
	return func(p *kernel.Process) int {
		if len(p.Args) < 2 || p.Args[1] != "x509" {
			return p.NotSimulated("%s", strings.Join(p.Args[:min(2, len(p.Args))], " "))
		}
		for _, arg := range p.Args[2:] { // Parse would report -serial as -s
			name, _, _ := strings.Cut(strings.TrimLeft(arg, "-"), "=")
			if strings.HasPrefix(arg, "-") && !isOption(name) {
				return p.NotSimulated("openssl x509 %s", arg)
			}
		}
		o := options.Parse(p, p.Args[2:], spec)
		if len(o.Operands) > 0 {
			return p.Errorf("x509: unexpected argument %s; name the file with -in", o.Operands[0])
		}
		source := o.String("in", "<stdin>")
		content, err := read(p, o)
		if err != nil {
			return p.Errorf("Could not open file or uri for loading certificate from %s: %v", source, err)
		}
		if c := Parse(content); c != nil {
			return display(p, o, c, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw}))
		}
		if c := model(content); c != nil {
			return display(p, o, c, content)
		}
		return p.Errorf("Could not read certificate from %s", source)
	}
}

func isOption(name string) bool {
	return strings.Contains(" "+strings.ReplaceAll(spec, "=", "")+" ", " "+name+" ")
}

func read(p *kernel.Process, o *options.Options) ([]byte, error) {
	if o.Has("in") {
		return p.ReadFile(o.String("in", ""))
	}
	return io.ReadAll(io.LimitReader(p.Stdin(), maxInput))
}

// Parse returns the first valid certificate in PEM data, or nil.
func Parse(content []byte) *x509.Certificate {
	for block, rest := pem.Decode(content); block != nil; block, rest = pem.Decode(rest) {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil {
			return c
		}
	}
	return nil
}

// display prints in the order of the options.
func display(p *kernel.Process, o *options.Options, c *x509.Certificate, encoded []byte) int {
	start := "notBefore=" + date(c.NotBefore) + "\n"
	end := "notAfter=" + date(c.NotAfter) + "\n"
	output := map[string]string{
		"subject":   "subject=" + distinguishedName(c.Subject) + "\n",
		"issuer":    "issuer=" + distinguishedName(c.Issuer) + "\n",
		"startdate": start,
		"enddate":   end,
		"dates":     start + end,
		"text":      text(c),
	}
	if o.Has("ext") {
		output["ext"] = selectExtensions(p, c, strings.Split(o.String("ext", ""), ","))
	}
	for _, option := range o.Given {
		p.Printf("%s", output[option.Name])
	}
	switch {
	case o.Has("checkend") && c.NotAfter.Unix()-p.Now().Unix() <= int64(o.Int("checkend", 0)):
		p.Printf("Certificate will expire\n")
		return 1
	case o.Has("checkend"):
		p.Printf("Certificate will not expire\n")
	case !o.Has("noout"):
		p.Printf("%s", encoded)
	}
	return 0
}
