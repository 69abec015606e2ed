package ripple

// A summary names a field by its path, without the parts that a reader can supply. Different fields of an object keep
// different names.

import (
	"regexp"
	"strings"

	"kuberow/internal/base/fielddiff"
	"kuberow/internal/base/lazyregexp"
)

// withoutOnlyItems drops the steps that select the only item of a list, except where the item is the point.
func withoutOnlyItems(path fielddiff.Path, was, now any) (kept fielddiff.Path) {
	list := ""
	for _, step := range path {
		if step.Item == nil {
			wasFields, _ := was.(map[string]any)
			nowFields, _ := now.(map[string]any)
			was = wasFields[step.Name]
			now = nowFields[step.Name]
			list = step.Name
			kept = append(kept, step)
			continue
		}
		wasItems, _ := was.([]any)
		nowItems, _ := now.([]any)
		was = itemAt(wasItems, step.Item.Was)
		now = itemAt(nowItems, step.Item.Now)
		isOnly := len(wasItems) == 1 && len(nowItems) == 1 && step.Item.Was == step.Item.Now
		if !isOnly || list == "env" || list == "conditions" {
			kept = append(kept, step)
		}
	}
	return kept
}

func itemAt(list []any, i int) any {
	if i < 0 {
		return nil
	}
	return list[i]
}

type abbreviation struct {
	pattern func() *regexp.Regexp
	short   string
	except  []string // the fields that also exist where the short form would put them
}

func abbreviate(pattern, short string, except ...string) abbreviation {
	return abbreviation{lazyregexp.New(pattern), short, except}
}

// abbreviations apply in order.
var abbreviations = []abbreviation{
	abbreviate(`^spec\.jobTemplate\.spec\.template\.`, "spec.template."),
	abbreviate(`^spec\.template\.spec\.`, "spec.", "activeDeadlineSeconds"),
	abbreviate(`^spec\.template\.metadata\.`, "spec.template."),
	abbreviate(`(ontainers(\[[^]]*\])?)\.resources\.`, "$1."),
	abbreviate(`^spec\.containers\.`, "spec.", "securityContext", "restartPolicy", "resources", "name"),
	abbreviate(`\.env\[([A-Z][A-Z\d_]*)\]\.value$`, ".$1"),
	abbreviate(`\.matchLabels([.\[])`, "$1"),
	abbreviate(`^status\.conditions\[([^]]*)\](\.status$)?`, "$1"),
	abbreviate(`^data\[(.*)\]$`, "data.$1"),
	abbreviate(`^status\.`, "", "replicas", "selector", "hard", "accessModes", "resources"),
	abbreviate(`^(spec|data|metadata)\.`, ""),
}

// fieldName turns spec.template.spec.containers.resources.limits.cpu into limits.cpu.
func fieldName(path string) string {
	for _, a := range abbreviations {
		if a.appliesTo(path) {
			path = a.pattern().ReplaceAllString(path, a.short)
		}
	}
	return path
}

func (a abbreviation) appliesTo(path string) bool {
	match := a.pattern().FindStringIndex(path)
	for _, field := range a.except {
		if match != nil && strings.HasPrefix(path[match[1]:], field) {
			return false
		}
	}
	return match != nil
}
