package cli

import (
	"errors"
	"strings"

	"github.com/spf13/pflag"
)

func addJUnitFlag(flags *pflag.FlagSet, path *string) {
	flags.Var((*fileName)(path), "junit", "Write the results to this file as JUnit XML")
}

// A fileName is a flag's value. It rejects the next flag, which it gets if the user has left out the name.
type fileName string

// Set implements pflag.Value.
func (n *fileName) Set(value string) error {
	if strings.HasPrefix(value, "-") {
		return errors.New("expected a file name, such as junit.xml")
	}
	*n = fileName(value)
	return nil
}

// String implements pflag.Value.
func (n *fileName) String() string { return string(*n) }

// Type implements pflag.Value.
func (*fileName) Type() string { return "string" }
