package kubelet

import (
	"cmp"
	"context"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"kuberow/controllers/internal/reconcile"
)

var trustBundleResource = certificatesv1.Resource("clustertrustbundles")

// trustBundleFile adds the file of a clusterTrustBundle source: the distinct certificates of the selected bundles.
// An optional source that selects nothing is an empty file.
func (k *Kubelet) trustBundleFile(
	ctx context.Context, s *corev1.ClusterTrustBundleProjection, a access, into *fileSet,
) error {
	bundles, err := k.trustBundles(ctx, s)
	if err != nil {
		return fmt.Errorf("get ClusterTrustBundle: %w", err)
	}
	if len(bundles) == 0 && !ptr.Deref(s.Optional, false) {
		return errors.New("combination of signerName and labelSelector matched zero ClusterTrustBundles")
	}
	anchors := certificateBlocks(strings.Join(bundles, "\n"))
	slices.Sort(anchors)
	into.add(s.Path, []byte(strings.Join(slices.Compact(anchors), "")), a.forCredential(s.User))
	return nil
}

// trustBundles returns the PEM text of each bundle that s selects.
func (k *Kubelet) trustBundles(ctx context.Context, s *corev1.ClusterTrustBundleProjection) ([]string, error) {
	if s.Name != nil {
		obj, err := k.get(ctx, trustBundleResource, "", *s.Name)
		if err != nil {
			return nil, ignoreMissing(err, s.Optional)
		}
		return []string{obj.(*certificatesv1.ClusterTrustBundle).Spec.TrustBundle}, nil
	}
	if s.LabelSelector == nil { // selects nothing, unlike an empty selector
		return nil, nil
	}
	selector, err := metav1.LabelSelectorAsSelector(s.LabelSelector)
	if err != nil {
		return nil, err
	}
	objects, err := k.list(ctx, trustBundleResource, "", selector)
	var bundles []string
	for _, obj := range objects {
		if spec := obj.(*certificatesv1.ClusterTrustBundle).Spec; spec.SignerName == ptr.Deref(s.SignerName, "") {
			bundles = append(bundles, spec.TrustBundle)
		}
	}
	return bundles, err
}

// certificateBlocks splits PEM text into blocks, dropping headers and the text between blocks.
func certificateBlocks(text string) (blocks []string) {
	for block, rest := pem.Decode([]byte(text)); block != nil; block, rest = pem.Decode(rest) {
		blocks = append(blocks, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: block.Bytes})))
	}
	return blocks
}

// trustBundleKeys returns every pod that projects a trust bundle. Bundles change too rarely to need an index.
func (k *Kubelet) trustBundleKeys(reconcile.View, reconcile.Object) (keys []reconcile.Key) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for key, w := range k.byName {
		w.mu.Lock()
		pod := w.pod
		w.mu.Unlock()
		if pod != nil && slices.ContainsFunc(pod.Spec.Volumes, projectsTrustBundle) {
			w.remount()
			keys = append(keys, key)
		}
	}
	slices.SortFunc(keys, func(a, b reconcile.Key) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	return keys
}

func projectsTrustBundle(v corev1.Volume) bool {
	return v.Projected != nil && slices.ContainsFunc(v.Projected.Sources, func(s corev1.VolumeProjection) bool {
		return s.ClusterTrustBundle != nil
	})
}

// remount makes the next step resolve the pod's volumes, even if a failed mount is backing off.
func (w *worker) remount() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.dirty = true
	delete(w.backoff, "volumes")
}
