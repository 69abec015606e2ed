package optest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/golden/internal/endstate"
)

// An upgrade is a run that starts from the old release's template. The clean runs show what varies, but not what is
// right: the old release may do anything differently, and the new one may keep some of that.

// prepareUpgrade builds the template of the old release, if an upgrade is selected.
func (t *test) prepareUpgrade(ctx context.Context) error {
	if t.UpgradeFrom == "" || len(t.Only) > 0 && !slices.Contains(t.Only, upgrade) {
		return nil
	}
	from := sources{command: t.UpgradeFrom, setup: t.Setup, deploy: t.Deploy}
	switch {
	case len(t.OldManifests) == 0:
	case len(t.Deploy) > 0:
		from.deploy = t.OldManifests
	default:
		from.setup = nil
		from.overrides = t.OldManifests
	}
	dir := filepath.Join(t.dir, "old")
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	old, err := prepareFrom(ctx, dir, t.Options, from)
	if err != nil {
		return fmt.Errorf("the old release: %w", err)
	}
	if old.user != t.user {
		return fmt.Errorf("the old operator is %s and the new one %s; an upgrade must keep the service account",
			old.user, t.user)
	}
	t.old = old
	notes := slices.DeleteFunc(old.notes, func(note string) bool { return slices.Contains(t.notes, note) })
	for _, m := range obsolete(old.objects, t.objects) {
		notes = append(notes, fmt.Sprintf("The upgrade deletes %s, which the new manifests lack.", m))
	}
	if len(notes) > 0 {
		t.note("In the old release:\n" + strings.TrimSuffix(indent(notes, len(notes)), "\n"))
	}
	return nil
}

// oldOperatorError ends the test, which must not pass without the upgrade that it was asked to test.
func (t *test) oldOperatorError(res *result) error {
	if err := t.keep(res, ""); err != nil {
		return err
	}
	failed := &failure{problem: res.problem, details: res.details}
	return fmt.Errorf("the old operator (--upgrade-from) failed before the upgrade: %w\nThe database and logs are in %s",
		failed, res.kept)
}

// upgrade replaces the old release once it has finished its work: before the script's first cleanup, which has a scope,
// or else after the script. Further calls do nothing.
func (r *run) upgrade(ctx context.Context, scope string) error {
	if r.restarted {
		return nil
	}
	r.timeout += 2 * r.Idle
	settle := func(check func(state) []string) (*settling, error) {
		s := &settling{enough: r.Idle, scope: scope, check: check}
		return s, r.until(ctx, func() bool { return r.settled(ctx, s, false) })
	}
	before, err := settle(func(state) []string { return nil })
	if err != nil {
		return err
	}
	if !r.operatorWrote() {
		problem := "it changed nothing, so there is nothing to upgrade; " + nothingChangedAdvice
		return &failure{problem: problem, details: tail(r.log("operator")), setup: true}
	}
	if err := r.replaceRelease(ctx); err != nil {
		return err
	}
	after, err := settle(func(now state) []string {
		lost := func(ref *endstate.Reference) []difference { return ref.Overwritten(before.state, now) }
		disrupted := r.relevant(r.reference.states.Disruptions(before.state, now))
		return append(disrupted, r.atEveryStage(r.reference, lost)...)
	})
	if err != nil {
		return err
	}
	problem := "the upgrade disrupted objects"
	if len(after.differences) == 0 {
		problem = "the new operator cannot manage the old objects"
	}
	return failIf(problem, append(after.differences, r.stuckWrites()...))
}

func (r *run) operatorWrote() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.writes) > 0
}

func (r *run) replaceRelease(ctx context.Context) error {
	r.restarted = true
	r.allowedExits = maxExits
	r.operator.kill()
	r.current = &r.test.release
	changed := slices.DeleteFunc(slices.Clone(r.current.objects), func(m manifest) bool {
		old, existed := counterpart(r.objects, m)
		return existed && reflect.DeepEqual(old.Object, m.Object)
	})
	if err := r.replaceManifests(ctx, slices.DeleteFunc(slices.Clone(changed), r.isCustom)); err != nil {
		return rejected(ctx, err)
	}
	if err := r.startOperator(ctx); err != nil {
		return err
	}
	if err := r.until(ctx, func() bool { return r.quiet >= pause }); err != nil {
		return err
	}
	custom := slices.DeleteFunc(changed, func(m manifest) bool { return !r.isCustom(m) })
	if err := applyAll(ctx, r.client, custom); err != nil {
		return rejected(ctx, err)
	}
	if err := r.prune(ctx, r.isCustom); err != nil {
		return rejected(ctx, err)
	}
	return nil
}

// isCustom selects the objects that are replaced only once the new operator is up, because they may need its webhooks.
func (r *run) isCustom(m manifest) bool {
	return definedBy(r.objects, m) || definedBy(r.current.objects, m)
}

// rejected makes a finding of an error, such as a change to an immutable field.
func rejected(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return &failure{problem: "the new manifests cannot replace the old ones", details: []string{err.Error()}}
}

// replaceManifests registers the webhooks last. The old ones would block the new pod now that nothing serves them, so
// they are removed first.
func (r *run) replaceManifests(ctx context.Context, changed []manifest) (err error) {
	isHook := func(m manifest) bool { return m.callsService() && !m.isCRD() }
	for _, m := range r.webhooks {
		if !isHook(m) {
			continue
		}
		if err := r.remove(ctx, m); err != nil {
			return err
		}
	}
	d := r.current.deployment
	if err := r.prune(ctx, func(m manifest) bool { return !r.isCustom(m) }); err != nil {
		return err
	}
	plain := slices.DeleteFunc(changed, func(m manifest) bool { return isHook(m) || d.is(m) })
	if err := applyAll(ctx, r.client, plain); err != nil {
		return err
	}
	if d != nil {
		if r.pod, err = d.rollOut(ctx, r.cluster, r.client); err != nil {
			return fmt.Errorf("%s: %w", d.workload, err)
		}
	}
	if err := applyAll(ctx, r.client, r.current.deployedWebhooks()); err != nil {
		return err
	}
	return r.redirectWebhooks(ctx)
}

// prune deletes the selected objects among those that only the old release has.
func (r *run) prune(ctx context.Context, selected func(manifest) bool) error {
	for _, m := range obsolete(r.objects, r.current.objects) {
		if !selected(m) {
			continue
		}
		if err := r.remove(ctx, m); err != nil {
			return err
		}
	}
	return nil
}

func (r *run) remove(ctx context.Context, m manifest) error {
	err := r.client.Resource(m.resource).Namespace(m.GetNamespace()).Delete(ctx, m.GetName(), metav1.DeleteOptions{})
	if err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("delete %s: %w", m, err)
	}
	return nil
}

// obsolete spares CRDs and namespaces, because deleting those would delete the user's objects.
func obsolete(old, current []manifest) []manifest {
	return slices.DeleteFunc(slices.Clone(old), func(m manifest) bool {
		_, remains := counterpart(current, m)
		return remains || m.isCRD() || m.GetKind() == "Namespace"
	})
}

// counterpart returns the last version of an object in a list, which is the one that takes effect.
func counterpart(objects []manifest, m manifest) (manifest, bool) {
	for _, other := range slices.Backward(objects) {
		sameResource := other.resource.GroupResource() == m.resource.GroupResource()
		if sameResource && other.GetNamespace() == m.GetNamespace() && other.GetName() == m.GetName() {
			return other, true
		}
	}
	return manifest{}, false
}
