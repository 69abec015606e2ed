package simulator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

// tokenTimeout is short because all programs may wait while a token is issued.
const tokenTimeout = 5 * time.Second

// token is a service account token that is issued when it is first read. Signing one for every pod would be slow.
type token struct {
	pod    *pod
	source *corev1.ServiceAccountTokenProjection
	value  []byte
	renew  time.Time
}

func (p *pod) tokenEntries(volume *corev1.ProjectedVolumeSource) (entries []vfs.Entry) {
	if volume == nil || p.runtime.config.Tokens == nil {
		return nil
	}
	for _, s := range volume.Sources {
		if s.ServiceAccountToken == nil {
			continue
		}
		t := &token{pod: p, source: s.ServiceAccountToken}
		e := vfs.Entry{
			Path: t.source.Path, Mode: fs.FileMode(ptr.Deref(volume.DefaultMode, 0o644)).Perm(),
			ModTime: p.created, Lazy: t.read,
		}
		if user := cmp.Or(t.source.User, volume.DefaultUser, p.commonUser()); user != nil {
			e.UID = int(*user)
			e.Mode = 0o600
		}
		if group := p.security().FSGroup; group != nil {
			e.GID = int(*group)
			e.Mode = 0o640
		}
		entries = append(entries, e)
	}
	return entries
}

// commonUser returns the runAsUser of all containers, or nil if they differ.
func (p *pod) commonUser() (common *int64) {
	for _, c := range slices.Concat(p.spec.Spec.InitContainers, p.spec.Spec.Containers) {
		user := cmp.Or(ptr.Deref(c.SecurityContext, corev1.SecurityContext{}).RunAsUser, p.security().RunAsUser)
		if user == nil || common != nil && *common != *user {
			return nil
		}
		common = user
	}
	return common
}

func (t *token) read() ([]byte, error) {
	r := t.pod.runtime
	pod := t.pod.spec
	now := r.kernel.Now()
	if now.Before(t.renew) {
		return t.value, nil
	}
	request := &authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{
		ExpirationSeconds: t.source.ExpirationSeconds,
		BoundObjectRef:    &authenticationv1.BoundObjectReference{APIVersion: "v1", Kind: "Pod", Name: pod.Name, UID: pod.UID},
	}}
	if t.source.Audience != "" {
		request.Spec.Audiences = []string{t.source.Audience}
	}
	issued, err := r.issueToken(pod, request)
	switch {
	case now.Before(t.renew): // another process has read the file in the meantime
	case err == nil:
		life := issued.Status.ExpirationTimestamp.Sub(now)
		t.value = []byte(issued.Status.Token)
		t.renew = now.Add(min(life/10*8, 24*time.Hour))
	case t.value == nil:
		return nil, fmt.Errorf("failed to fetch token: %w", err)
	default:
		t.renew = now.Add(time.Minute)
	}
	return t.value, nil
}

// issueToken lets other programs run during the request, which may pass through admission webhooks. It holds the kernel
// if the caller cannot block, or if the clock is not real time and the delay would change what the script sees.
func (r *Runtime) issueToken(
	pod *corev1.Pod, request *authenticationv1.TokenRequest,
) (*authenticationv1.TokenRequest, error) {
	var issued *authenticationv1.TokenRequest
	var issueErr error
	issue := func(ctx context.Context) {
		ctx, cancel := context.WithTimeout(ctx, tokenTimeout)
		defer cancel()
		issued, issueErr = r.config.Tokens(ctx, pod.Namespace, pod.Spec.ServiceAccountName, request)
	}
	if p := r.kernel.Current(); p == nil || r.config.Turn != nil || !r.reports.jumpEnd.IsZero() {
		issue(r.ctx)
	} else if err := p.Outside(kernel.Instant{}, issue); errors.Is(err, kernel.ErrInterrupted) {
		return r.issueToken(pod, request) // a signal does not interrupt reading a file
	} else if err != nil {
		return nil, err
	}
	return issued, issueErr
}
