// Package gatewaycrds installs the CRDs of Gateway API's standard channel, without a download.
package gatewaycrds

import (
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/gateway-api/pkg/consts"

	"kuberow/internal/model/netmodel/build"
)

//go:generate go run ./generate

// Manifests has one CRD per line, in JSON.
//
//go:embed crds.jsonl
var Manifests string

// Manager is the client's user agent. The server records it in managedFields, by which Install knows its own CRDs.
const Manager = "kuberow install"

const crdsPath = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"

// Install creates the CRDs that are missing, and upgrades those that it created.
func Install(ctx context.Context, client *rest.RESTClient, out io.Writer) error {
	for line := range strings.Lines(Manifests) {
		var crd unstructured.Unstructured
		if err := crd.UnmarshalJSON([]byte(line)); err != nil {
			return err
		}
		outcome := "created"
		err := client.Post().AbsPath(crdsPath).SetHeader("Content-Type", "application/json").Body([]byte(line)).Do(ctx).Error()
		if apierrors.IsAlreadyExists(err) {
			outcome, err = upgrade(ctx, client, &crd)
		}
		if err != nil {
			return fmt.Errorf("install the CRD %s: %w", crd.GetName(), err)
		}
		if _, err := fmt.Fprintf(out, "crd/%s %s\n", crd.GetName(), outcome); err != nil {
			return err
		}
	}
	return nil
}

// upgrade never replaces a definition that another client has written to, because the user may have chosen it.
func upgrade(ctx context.Context, client *rest.RESTClient, crd *unstructured.Unstructured) (outcome string, err error) {
	data, err := client.Get().AbsPath(crdsPath, crd.GetName()).Do(ctx).Raw()
	if err != nil {
		return "", err
	}
	var existing metav1.PartialObjectMetadata
	if err := json.Unmarshal(data, &existing); err != nil {
		return "", err
	}
	release := crd.GetAnnotations()[consts.BundleVersionAnnotation]
	installed, _ := version.ParseSemantic(existing.Annotations[consts.BundleVersionAnnotation]) // nil without a release
	switch {
	case installed != nil && installed.AtLeast(version.MustParseSemantic(release)):
		return "already exists", nil
	case installed == nil || !slices.Equal(specManagers(&existing), []string{Manager}):
		return "already exists, and was not upgraded to " + release + ", because another client has defined it", nil
	}
	crd.SetResourceVersion(existing.ResourceVersion) // the decision holds only for this version
	patch, err := crd.MarshalJSON()
	if err == nil {
		err = client.Patch(types.MergePatchType).AbsPath(crdsPath, crd.GetName()).Body(patch).Do(ctx).Error()
	}
	return "upgraded to " + release, err
}

func specManagers(crd *metav1.PartialObjectMetadata) (managers []string) {
	for _, entry := range crd.ManagedFields {
		var fields map[string]json.RawMessage
		if entry.FieldsV1 == nil || json.Unmarshal(entry.FieldsV1.GetRawBytes(), &fields) != nil || fields["f:spec"] != nil {
			managers = append(managers, entry.Manager)
		}
	}
	return managers
}

// AwaitClass reports whether the built-in GatewayClass appears.
func AwaitClass(ctx context.Context, client *rest.RESTClient) bool {
	const path = "/apis/gateway.networking.k8s.io/v1/gatewayclasses/" + build.GatewayClass
	exists := func(ctx context.Context) (bool, error) { return client.Get().AbsPath(path).Do(ctx).Error() == nil, nil }
	return wait.PollUntilContextTimeout(ctx, 100*time.Millisecond, 10*time.Second, true, exists) == nil
}
