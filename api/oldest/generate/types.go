package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// typePackages are the stable API packages of each module.
var typePackages = map[string]string{
	"k8s.io/api":               "*/v[0-9]",
	"k8s.io/apimachinery":      "pkg/apis/meta/v1",
	"k8s.io/apiextensions-api": "pkg/apis/apiextensions/v1",
	"k8s.io/kube-aggregator":   "pkg/apis/apiregistration/v1",
}

// fieldGates corrects the fields whose comments omit their gate, or mention one that only some values need.
// If such values are valid in the served version, package oldest has a rule for them.
var fieldGates = map[string][]string{
	"autoscaling/v1.HorizontalPodAutoscalerSpec.minReplicas": nil,
	"autoscaling/v2.HorizontalPodAutoscalerSpec.minReplicas": nil,
	"core/v1.ClusterTrustBundleProjection.name":              nil,
	"core/v1.ClusterTrustBundleProjection.optional":          nil,
	"core/v1.Lifecycle.stopSignal":                           {"ContainerStopSignals"},
	"core/v1.NodeStatus.runtimeHandlers":                     {"RecursiveReadOnlyMounts"},
	"core/v1.PersistentVolumeClaimSpec.dataSourceRef":        nil,
	"core/v1.PersistentVolumeClaimSpec.resources":            nil,
	"core/v1.PersistentVolumeSpec.nodeAffinity":              nil,
	"core/v1.PodResourceClaim.resourceClaimTemplateName":     nil,
	"core/v1.PodResourceClaimStatus.resourceClaimName":       nil,
	"core/v1.PodSecurityContext.seLinuxChangePolicy":         {"SELinuxChangePolicy"},
	"core/v1.PodSecurityContext.supplementalGroups":          nil,
	"core/v1.PodCertificateProjection.keyType":               nil,
	"core/v1.SeccompProfile.type":                            nil,
	"resource/v1.CapacityRequirements.requests":              nil,
	"core/v1.Toleration.operator":                            nil,
	"resource/v1.CELDeviceSelector.expression":               nil,
	"resource/v1.DeviceConstraint.distinctAttribute":         {"DRAConsumableCapacity"},
	"resource/v1.DeviceConstraint.matchAttribute":            nil,
}

var word = regexp.MustCompile(`\w+`)

// readTypes reads the structs of the packages in a module that match pattern.
func (r *release) readTypes(module, pattern string) error {
	files, err := filepath.Glob(filepath.Join(module, pattern, "*types*.go"))
	if err != nil {
		return err
	}
	for _, name := range files {
		if !isSource(name) {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		dir := filepath.Dir(name)
		pkg := path.Join(filepath.Base(filepath.Dir(dir)), filepath.Base(dir))
		for node := range ast.Preorder(file) {
			if spec, ok := node.(*ast.TypeSpec); ok {
				r.readStruct(pkg+"."+spec.Name.Name, spec.Type)
			}
		}
	}
	return nil
}

func (r *release) readStruct(typeName string, definition ast.Expr) {
	structure, ok := definition.(*ast.StructType)
	if !ok {
		return
	}
	r.types[typeName] = true
	for _, field := range structure.Fields.List {
		if field.Tag == nil {
			continue
		}
		tag := reflect.StructTag(strings.Trim(field.Tag.Value, "`"))
		name, _, _ := strings.Cut(tag.Get("json"), ",")
		if name == "" || name == "-" {
			continue
		}
		name = typeName + "." + name
		gates, corrected := fieldGates[name]
		if !corrected {
			gates = r.gatesIn(field.Doc.Text())
		}
		r.fields[name] = gates
	}
}

// gatesIn returns the gates that a field's comment names. Many fields have no +featureGate marker, but say in prose
// which gate they need.
func (r *release) gatesIn(comment string) []string {
	return slices.DeleteFunc(word.FindAllString(comment, -1), func(name string) bool {
		_, isGate := r.gates[name]
		return !isGate
	})
}
