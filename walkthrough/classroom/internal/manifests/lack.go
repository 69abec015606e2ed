package manifests

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A Lack is an object that a cluster may need. Unless something needs an object, its absence explains nothing.
type Lack struct {
	Kind  string
	Names []string // that it may have
	// Referenced means that another object needs it under its only name. Otherwise the names are the words of a
	// lab's query or step, in which the kind also occurs.
	Referenced bool
	// Existing has the names of the cluster's objects of the kind. Created tells whether the submission caused any.
	Existing []string
	Created  bool

	anyName bool // the submission has no object of the kind, so the lab may accept one with any name
}

// workloadKinds create pods.
var workloadKinds = strings.Fields("Deployment StatefulSet DaemonSet ReplicaSet ReplicationController Job CronJob")

// IsWorkload reports whether objects of a kind run containers.
func IsWorkload(kind string) bool { return satisfies(kind, "Pod") }

func satisfies(kind, wanted string) bool {
	return kind == wanted || wanted == "Pod" && slices.Contains(workloadKinds, kind)
}

// defined returns the names of the submission's objects of a kind, or of all kinds for "". It includes the invalid
// ones, because the student's own mistake explains why those are missing.
func (s *Set) defined(kind string) (names []string) {
	for _, o := range s.objects {
		if (kind == "" || satisfies(o.GetKind(), kind)) && (len(s.rejected) == 0 || !s.rejected[o.canonical()]) {
			names = append(names, o.GetName())
		}
		if kind == "StorageClass" && o.GetKind() == "PersistentVolume" { // such a class needs no object
			names = append(names, field[string](o.Object, "spec.storageClassName"))
		}
	}
	for _, d := range s.drafts {
		if d.invalid && (kind == "" || satisfies(d.kind, kind)) {
			names = append(names, d.name)
		}
	}
	return names
}

// surroundingKinds come with a cluster or its add-ons, so no file needs to mention them.
var surroundingKinds = strings.Fields("StorageClass IngressClass GatewayClass RuntimeClass")

// Explain returns why the student's own cluster may have had an object, or "" if nothing suggests that.
func (s *Set) Explain(l Lack) string {
	defined := s.defined(l.Kind)
	wasNamed := len(l.Names) > 0
	l.Names = slices.DeleteFunc(slices.Clone(l.Names), func(name string) bool {
		return slices.Contains(defined, name) || slices.Contains(l.Existing, name)
	})
	l.anyName = !l.Referenced && !l.Created && len(defined) == 0
	if wasNamed && len(l.Names) == 0 && !l.anyName {
		return ""
	}
	missing := "the " + l.Kind + " that the lab needs is missing"
	if l.Kind == "Pod" { // other pods may be running
		missing = "a workload that the lab needs may be missing"
	}
	if l.Referenced {
		missing = l.Kind + " " + l.Names[0] + " is missing"
	}
	if source := s.sourceOf(l); source != "" {
		return missing + ", and " + source
	}
	if l.Referenced && slices.Contains(surroundingKinds, l.Kind) {
		return missing + ", but the student's own cluster may have it"
	}
	return ""
}

// How many words may lie between a kind and a name.
const (
	nameWords    = 4  // "create secret generic NAME", or "kind: Secret, metadata: {name: NAME}"
	commandWords = 12 // the arguments of one command
	objectWords  = 40 // metadata with labels before the name
)

// sourceOf tries the most specific evidence first.
func (s *Set) sourceOf(l Lack) string {
	for _, d := range s.drafts {
		switch {
		case !s.mayDefine(d, l):
		case d.removal != "":
			return d.file + " has it in " + d.removal
		default:
			return fmt.Sprintf("the %s in the template %s was not applied", d.kind, d.file)
		}
	}
	defined := s.defined("")
	for _, t := range s.texts {
		if t.names(l, defined) {
			return t.file + ", which was not applied, names it"
		}
	}
	for _, o := range s.objects {
		if o.mayProvide(l) {
			return fmt.Sprintf("no add-on ran for %s in %s", o.Ref(), o.File)
		}
	}
	if len(s.unbuilt) > 0 && (l.Referenced || l.anyName) {
		return s.unbuilt[0]
	}
	return ""
}

// mayProvide reports whether an add-on may create an object for a custom resource, or accept that in its place.
// Such an object is usually named after the resource, or in it.
func (o Object) mayProvide(l Lack) bool {
	switch _, isBuiltIn := clusterScoped()[o.GroupVersionKind().GroupKind()]; {
	case isBuiltIn || o.GetName() == "" || o.GetKind() == l.Kind:
		return false
	case l.Referenced:
		return strings.HasPrefix(l.Names[0], o.GetName()) || slices.Contains(Words(o.canonical()), l.Names[0])
	}
	return l.anyName && strings.Contains(o.GetKind(), l.Kind) // as IngressRoute or SealedSecret does
}

// names reports whether a file may create the object: it has the name next to the kind, or installs such a chart.
// If any name will do, the file may also tie the object to one that the submission has defined.
func (t text) names(l Lack, defined []string) bool {
	installs := func(name string) bool { return installsChart(t.content, name) }
	switch {
	case l.Referenced:
		isMentioned := strings.Contains(t.content, l.Names[0]) // to skip most files quickly
		return installs(l.Names[0]) || isMentioned && near(t.words(), l.Kind, l.Names, objectWords, objectWords)
	case !t.ofCluster():
		return false
	case l.anyName:
		return slices.ContainsFunc(l.Names, installs) ||
			near(t.words(), l.Kind, slices.Concat(defined, l.Names), 0, commandWords)
	}
	return near(t.words(), l.Kind, l.Names, 0, nameWords)
}

// Unfinished returns a kustomization or file that the grader could not process and that may hold anything, or "".
func (s *Set) Unfinished() string {
	if len(s.unbuilt) == 0 {
		return ""
	}
	return s.unbuilt[0]
}

// NodeFiles returns why a volume of a node may have had files in the student's own cluster, or "".
func (s *Set) NodeFiles(p Plan) string {
	for _, definitions := range p {
		o := definitions[0]
		for _, volume := range append(items(o.pod(), "spec.volumes"), field[map[string]any](o.Object, "spec")) {
			dir := field[string](volume, "hostPath.path") + field[string](volume, "local.path")
			if file := s.sourceOfPath(path.Clean("/" + dir)); file != "" {
				return fmt.Sprintf("the node's %s is empty here, but %s may fill it for %s", dir, file, o.Ref())
			}
		}
	}
	return ""
}

// sourceOfPath returns a file that has the name of a node's file or folder, or that mentions it other than by
// quoting the manifest.
func (s *Set) sourceOfPath(dir string) string {
	if dir == "/" {
		return ""
	}
	whole := regexp.MustCompile(`(?m)(^|[^\w./-])` + regexp.QuoteMeta(dir) + `($|[^\w-])`) // not /app/data for /data
	for _, t := range s.texts {
		hasName := slices.Contains(strings.Split(t.file, "/"), path.Base(dir))
		quotes := strings.Count(t.content, "path: "+dir) + strings.Count(t.content, `path: "`+dir)
		if hasName || strings.Contains(t.content, dir) && len(whole.FindAllString(t.content, -1)) > quotes {
			return t.file
		}
	}
	return ""
}
