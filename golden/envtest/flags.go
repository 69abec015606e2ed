package envtest

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// setArgs gives a command the arguments that it knows, and says which it does not. Neither kube-apiserver nor etcd takes any but flags.
func setArgs(c *cobra.Command, args []string, stderr io.Writer) {
	c.InitDefaultHelpFlag()
	kept, unknown := split(c.Flags(), args)
	for _, arg := range unknown {
		fmt.Fprintf(stderr, "kuberow: %s: ignoring unsupported argument %s\n", c.Name(), arg)
	}
	c.SetArgs(kept)
}

// A firstValue keeps the first value of a repeated flag. kube-apiserver issues tokens as its first
// --service-account-issuer.
type firstValue struct {
	pflag.Value
	isSet bool
}

// Set implements pflag.Value.
func (v *firstValue) Set(text string) error {
	if v.isSet {
		return nil
	}
	v.isSet = true
	return v.Value.Set(text)
}

// split tells the arguments that are flags of f, and their values, from the others.
func split(f *pflag.FlagSet, args []string) (kept, unknown []string) {
	for i := 0; i < len(args); i++ {
		name, _, hasValue := strings.Cut(strings.TrimLeft(args[i], "-"), "=")
		flag := f.Lookup(name)
		if flag == nil && len(name) > 0 && !strings.HasPrefix(args[i], "--") {
			flag = f.ShorthandLookup(name[:1])
		}
		known := flag != nil && strings.HasPrefix(args[i], "-")
		words := []string{args[i]}
		if known && len(name) > 1 { // etcd takes one dash, too
			words[0] = "--" + strings.TrimLeft(args[i], "-")
		}
		if !hasValue && i+1 < len(args) && !strings.HasPrefix(args[i+1], "-") && (!known || flag.NoOptDefVal == "") {
			i++
			words = append(words, args[i])
		}
		if known {
			kept = append(kept, words...)
		} else {
			unknown = append(unknown, strings.Join(words, " "))
		}
	}
	return kept, unknown
}
