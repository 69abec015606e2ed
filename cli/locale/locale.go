// Package locale keeps the kubectl inside of kuberow from loading translations that nobody will read.
//
// kubectl loads them while packages are initialised, which every start of kuberow would pay with a fifth of its time and 4 MB. Its
// hook has to be set before. Of two packages that wait for the same one, Go initialises that first whose path comes first in the
// alphabet. kubectl's commands wait for many more packages than this one does; TestInitializationOrder checks it.
package locale

import (
	"cmp"
	"os"
	"strings"

	"k8s.io/kubectl/pkg/util/i18n"
)

func init() {
	_ = i18n.SetLoadTranslationsFunc(func() error { // fails when it is too late, and all is as without it
		language := cmp.Or(os.Getenv("LC_ALL"), os.Getenv("LC_MESSAGES"), os.Getenv("LANG"), "C")
		for _, english := range []string{"C", "POSIX", "en"} {
			if strings.HasPrefix(language, english) {
				return nil
			}
		}
		return i18n.LoadTranslations("kubectl", nil)
	})
}
