// Package english keeps kubectl from loading its translations, which takes a quarter of a short command's time. The
// tests expect English messages anyway.
//
// kubectl's commands load the translations while their packages are initialized. This package imports less than they
// do, so Go initializes it first.
package english

import "k8s.io/kubectl/pkg/util/i18n"

func init() {
	_ = i18n.SetLoadTranslationsFunc(func() error { return nil }) // fails only if it was called before
}
