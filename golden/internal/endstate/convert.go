package endstate

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/util/json"

	"kuberow/golden/internal/varying"
)

// A golden file of the first format lacks empty values, the order of named items, and whatever has a random name, so it
// can only be replaced. This file has the check that comes before that: the clean runs must fit what the file states.

func compareFirstFormat(file objects, got *Golden) []Difference {
	ref := &Reference{objects: inFirstFormat(got.runs[0])}
	for _, run := range got.runs[1:] {
		ref.merge(align(ref.objects, inFirstFormat(run)))
	}
	return slices.DeleteFunc(compare(file, align(file, ref.objects)), func(d Difference) bool {
		return got.ignored(d.Object) || isUnstated(d) || fitsLoosely(d)
	})
}

// inFirstFormat names objects and fields as that format does.
func inFirstFormat(run *Snapshot) objects {
	v := run.view(&randomness{})
	all := objects{}
	counts := map[string]int{}
	for _, l := range run.lives {
		if l.removed {
			continue
		}
		flat := sync.OnceValue(func() fields {
			var value map[string]any
			_ = json.Unmarshal(l.last().Value, &value) // Decode has checked it
			f := v.flatten(l, l.last())
			f.fields = fields{}
			f.addInFirstFormat("", value)
			return f.fields
		})
		name := blur(v.names[l])
		counts[name]++
		setup := l.last().Setup
		all[numbered(name, counts[name])] = object{own: l.own && !setup, setup: setup, fields: flat}
	}
	return all
}

func (f *flattener) addInFirstFormat(at string, value any) {
	if isBookkeeping(f.life.first().resource(), at) {
		return
	}
	switch v := value.(type) {
	case map[string]any:
		if len(v) == 0 {
			f.addEmpty(at, emptyObject)
		}
		for _, key := range slices.Sorted(maps.Keys(v)) {
			if label := blur(f.mask(key)); strings.ContainsAny(label, "./ ") {
				f.addInFirstFormat(at+"["+label+"]", v[key])
			} else {
				f.addInFirstFormat(strings.TrimPrefix(at+"."+label, "."), v[key])
			}
		}
	case []any:
		if len(v) == 0 {
			f.addEmpty(at, emptyList)
		}
		if at == "metadata.finalizers" {
			slices.SortFunc(v, f.compareValues)
		}
		for i, label := range f.firstFormatLabels(v) {
			f.addInFirstFormat(at+"["+label+"]", v[i])
		}
	case string:
		text := fmt.Sprint(f.scalar(at, v))
		if text == `\`+v { // that format does not escape a wildcard
			text = v
		}
		f.fields[at] = blur(text)
	default:
		f.add(at, v)
	}
}

// firstFormatLabels returns the items' names or types if those identify them after masking, and else their positions.
func (f *flattener) firstFormatLabels(list []any) (positions []string) {
	var masked []any
	for i, item := range list {
		m, _ := item.(map[string]any)
		name, _ := m["name"].(string)
		kind, _ := m["type"].(string)
		masked = append(masked, map[string]any{"name": blur(f.mask(name)), "type": blur(f.mask(kind))})
		positions = append(positions, strconv.Itoa(i))
	}
	if names := itemNames(masked); names != nil {
		return names
	}
	return positions
}

// isUnstated reports whether a difference is about something that a file would not have had, or that is not compared.
func isUnstated(d Difference) bool {
	if d.Text == unexpected { // a name that derives from a generated one was random
		return strings.ContainsAny(strings.TrimSuffix(unnumbered(d.Object), "*"), "*<")
	}
	if d.Field == "" || d.want != nil {
		return isBookkeeping(resourceOf(d.Object), d.Field)
	}
	isEmpty := d.got == emptyObject || d.got == emptyList || d.got == null
	return isEmpty || d.got == optional || strings.ContainsAny(d.Field, "*<")
}

// anyGenerated turns the placeholders in a quoted text into what they were in the test that wrote the file.
var anyGenerated = strings.NewReplacer(
	assigned, `(\d+(\.\d+){3}|[0-9a-f]*:[0-9a-f:]+|node-\d+|\w+://[\w-]+)`,
	clusterCA, `(-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----\n|[\w+/=]{100,})`,
	varying.TokenVolumePrefix+`\*`, varying.TokenVolumePrefix+`\w{5}`)

// fitsLoosely allows for that format's placeholders. They went by a field's name, and not by its value's origin, so a
// file hides some constants, and has some values that the server generates again for each test.
func fitsLoosely(d Difference) bool {
	want, isText := d.want.(string)
	switch {
	case d.want == nil || d.got == nil || d.got == optional:
		return false
	case want == assigned:
		return d.got != "None"
	case d.got == assigned && (!isText || topologyLabel().MatchString(d.Field)): // a node port, or a node's zone
		return true
	case !isText:
		return asFloat(d.want) == asFloat(d.got) // which is how that format read numbers
	case d.got == hash(clusterCA):
		return strings.HasPrefix(want, hashPrefix)
	}
	got, isFixed := d.got.(string)
	fits, _ := regexp.MatchString(fmt.Sprintf("^%s$", anyGenerated.Replace(regexp.QuoteMeta(got))), want)
	return isFixed && fits
}

func asFloat(value any) any {
	if n, ok := value.(int64); ok {
		return float64(n)
	}
	return value
}
