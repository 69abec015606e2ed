// Package gatewaycrds installs the CRDs of Gateway API's standard channel, without a download.
package gatewaycrds

import (
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"

	"kuberow/internal/model/netmodel/build"
)

//go:generate go run ./generate

// Manifests has one CRD per line, in JSON.
//
//go:embed crds.jsonl
var Manifests string

// Install creates the CRDs that are missing. It never replaces one, because that may be a release that the user chose.
func Install(ctx context.Context, client *rest.RESTClient, out io.Writer) error {
	for line := range strings.Lines(Manifests) {
		var crd metav1.PartialObjectMetadata
		if err := json.Unmarshal([]byte(line), &crd); err != nil {
			return err
		}
		outcome := "created"
		err := client.Post().AbsPath("/apis/apiextensions.k8s.io/v1/customresourcedefinitions").
			SetHeader("Content-Type", "application/json").Body([]byte(line)).Do(ctx).Error()
		if apierrors.IsAlreadyExists(err) {
			outcome = "already exists"
		} else if err != nil {
			return fmt.Errorf("create the CRD %s: %w", crd.Name, err)
		}
		if _, err := fmt.Fprintf(out, "crd/%s %s\n", crd.Name, outcome); err != nil {
			return err
		}
	}
	return nil
}

// AwaitClass reports whether the built-in GatewayClass appears.
func AwaitClass(ctx context.Context, client *rest.RESTClient) bool {
	const path = "/apis/gateway.networking.k8s.io/v1/gatewayclasses/" + build.GatewayClass
	exists := func(ctx context.Context) (bool, error) { return client.Get().AbsPath(path).Do(ctx).Error() == nil, nil }
	return wait.PollUntilContextTimeout(ctx, 100*time.Millisecond, 10*time.Second, true, exists) == nil
}
