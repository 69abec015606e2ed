package admission

// ImagePolicyWebhook sends a pod's images to an external service, as an ImageReview, and caches the decision.

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	imagepolicyv1alpha1 "k8s.io/api/imagepolicy/v1alpha1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/util/cache"
	"k8s.io/apiserver/pkg/audit"
	"k8s.io/apiserver/pkg/util/webhook"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"
)

const (
	imagePolicyDomain = ".image-policy.k8s.io/" // marks the annotations that the service receives
	imagePolicyAudit  = "imagepolicywebhook" + imagePolicyDomain
	cachedReviews     = 1024
)

type imagePolicy struct {
	load              func(kubeconfig string) (*rest.Config, error)
	webhook           *webhook.GenericWebhook
	decisions         *cache.LRUExpireCache // by the digest of the review's spec
	allowTTL, denyTTL time.Duration
	defaultAllow      bool
}

func imagePolicyWebhook(clock passiveClock, load func(string) (*rest.Config, error)) Plugin {
	if load == nil {
		load = func(name string) (*rest.Config, error) { return webhook.LoadKubeconfig(name, nil) }
	}
	p := &imagePolicy{load: load, decisions: cache.NewLRUExpireCacheWithClock(cachedReviews, clock)}
	return Plugin{Name: "ImagePolicyWebhook", configure: p.configure, Validate: p.validate}
}

func (p *imagePolicy) configure(data []byte) error {
	if data == nil {
		return errNoConfig
	}
	var file struct {
		ImagePolicy struct {
			KubeConfigFile                  string
			AllowTTL, DenyTTL, RetryBackoff int64
			DefaultAllow                    bool
		}
	}
	if err := yaml.Unmarshal(data, &file); err != nil {
		return err
	}
	config := file.ImagePolicy
	if config.KubeConfigFile == "" { // client-go would fall back to the user's own cluster
		return errors.New("imagePolicy.kubeConfigFile is required")
	}
	var backoff time.Duration
	for _, d := range []struct {
		name                 string
		given                int64
		unit, standard, most time.Duration
		into                 *time.Duration
	}{
		{"retryBackoff", config.RetryBackoff, time.Millisecond, 500 * time.Millisecond, 5 * time.Minute, &backoff},
		{"allowTTL", config.AllowTTL, time.Second, 5 * time.Minute, 30 * time.Minute, &p.allowTTL},
		{"denyTTL", config.DenyTTL, time.Second, 30 * time.Second, 30 * time.Minute, &p.denyTTL},
	} {
		switch most := int64(d.most / d.unit); {
		case d.given < -1 || d.given > most:
			return fmt.Errorf("imagePolicy.%s is %d; use 1 to %d, 0 for the default or -1 for none",
				d.name, d.given, most)
		case d.given == 0:
			*d.into = d.standard
		case d.given > 0:
			*d.into = time.Duration(d.given) * d.unit
		}
	}
	client, err := p.load(config.KubeConfigFile)
	if err != nil {
		return err
	}
	scheme := runtime.NewScheme()
	if err := imagepolicyv1alpha1.AddToScheme(scheme); err != nil {
		return err
	}
	p.defaultAllow = config.DefaultAllow
	p.webhook, err = webhook.NewGenericWebhook(scheme, serializer.NewCodecFactory(scheme), client,
		[]schema.GroupVersion{imagepolicyv1alpha1.SchemeGroupVersion},
		webhook.DefaultRetryBackoffWithInitialDelay(backoff))
	return err
}

func (p *imagePolicy) validate(a *Attributes) error {
	pod, ok := a.Object.(*corev1.Pod)
	if !ok || a.Subresource != "" && a.Subresource != "ephemeralcontainers" {
		return nil
	}
	status, err := p.review(a.Ctx, imageReviewSpec(a, pod))
	if err != nil && p.defaultAllow {
		audit.AddAuditAnnotation(a.Ctx, imagePolicyAudit+"failed-open", "true")
		return nil
	} else if err != nil {
		return forbidden(a, "%w", err)
	}
	for key, value := range status.AuditAnnotations {
		audit.AddAuditAnnotation(a.Ctx, imagePolicyAudit+key, value)
	}
	switch {
	case status.Allowed:
		return nil
	case status.Reason != "":
		return forbidden(a, "image policy webhook backend denied one or more images: %s", status.Reason)
	}
	return forbidden(a, "one or more images rejected by webhook backend")
}

func imageReviewSpec(a *Attributes, pod *corev1.Pod) imagepolicyv1alpha1.ImageReviewSpec {
	spec := imagepolicyv1alpha1.ImageReviewSpec{Namespace: a.Namespace, Annotations: map[string]string{}}
	add := func(image string) {
		spec.Containers = append(spec.Containers, imagepolicyv1alpha1.ImageReviewContainerSpec{Image: image})
	}
	if a.Subresource == "" {
		for _, c := range slices.Concat(pod.Spec.Containers, pod.Spec.InitContainers) {
			add(c.Image)
		}
	} else {
		for _, c := range pod.Spec.EphemeralContainers {
			add(c.Image)
		}
	}
	for key, value := range pod.Annotations {
		if strings.Contains(key, imagePolicyDomain) {
			spec.Annotations[key] = value
		}
	}
	return spec
}

// review returns the service's decision. Failures are not cached.
func (p *imagePolicy) review(ctx context.Context, spec imagepolicyv1alpha1.ImageReviewSpec) (
	*imagepolicyv1alpha1.ImageReviewStatus, error,
) {
	text, err := json.Marshal(spec)
	if err != nil {
		return nil, err
	}
	key := sha256.Sum256(text)
	if status, ok := p.decisions.Get(key); ok {
		return status.(*imagepolicyv1alpha1.ImageReviewStatus), nil
	}
	review := &imagepolicyv1alpha1.ImageReview{Spec: spec}
	err = p.webhook.WithExponentialBackoff(ctx, func() rest.Result {
		return p.webhook.RestClient.Post().Body(review).Do(ctx)
	}).Into(review)
	if err != nil {
		return nil, err
	}
	status := review.Status
	ttl := p.denyTTL
	if status.Allowed {
		ttl = p.allowTTL
	}
	if ttl > 0 {
		p.decisions.Add(key, &status, ttl)
	}
	return &status, nil
}
