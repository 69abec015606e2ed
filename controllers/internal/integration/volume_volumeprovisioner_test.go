package integration

import (
	"errors"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/controllers"
	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/fixture"
	nodes "kuberow/controllers/internal/node"
	"kuberow/controllers/internal/reconcile"
	volumes "kuberow/controllers/internal/volume"
	"kuberow/controllers/scheduler"
)

// withRemoval is the cast with a runtime that keeps volumes.
func withRemoval(remove volumes.RemoveVolume) []reconcile.Controller {
	all := controllers.All(controllers.Options{Fleet: nodes.Fleet{Names: nodes.FleetNames(1)}, RemoveVolume: remove})
	return append(all, scheduler.New(), controllertest.InstantKubelet())
}

// A StatefulSet as the tutorials have it gets its volumes, keeps them when it goes, and loses them with their claims.
func TestStatefulSetsGetVolumes(t *testing.T) {
	e := controllertest.New(t)
	var removed []string
	r := e.Runner(1, withRemoval(func(handle string) error { removed = append(removed, handle); return nil })...)
	fixture.Run(t, r)
	labels, replicas := map[string]string{"app": "db"}, int32(2)
	e.Create(reconcile.StatefulSets, &appsv1.StatefulSet{
		TypeMeta:   metav1.TypeMeta{APIVersion: "apps/v1", Kind: "StatefulSet"},
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "db"},
		Spec: appsv1.StatefulSetSpec{Replicas: &replicas, ServiceName: "db", Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels},
				Spec: corev1.PodSpec{Containers: []corev1.Container{{
					Name: "c", Image: "x", VolumeMounts: []corev1.VolumeMount{{Name: "data", MountPath: "/data"}}}}}},
			VolumeClaimTemplates: []corev1.PersistentVolumeClaim{{ObjectMeta: metav1.ObjectMeta{Name: "data"},
				Spec: corev1.PersistentVolumeClaimSpec{AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
					Resources: corev1.VolumeResourceRequirements{Requests: storage("1Gi")}}}}},
	})
	fixture.Run(t, r)
	if set := controllertest.Get[*appsv1.StatefulSet](e, reconcile.StatefulSets, "default", "db"); set.Status.ReadyReplicas != 2 {
		t.Fatalf("the set: %+v", set.Status)
	}
	c := controllertest.Get[*corev1.PersistentVolumeClaim](e, reconcile.PersistentVolumeClaims, "default", "data-db-0")
	if c.Status.Phase != corev1.ClaimBound || *c.Spec.StorageClassName != "standard" || c.Spec.VolumeName != "pvc-"+string(c.UID) {
		t.Fatalf("claim %+v", c)
	}
	keep := controllertest.Get[*corev1.PersistentVolumeClaim](e, reconcile.PersistentVolumeClaims, "default", "data-db-1").Spec.VolumeName
	e.Mutate(reconcile.PersistentVolumes, "", keep, "", func(obj runtime.Object) {
		obj.(*corev1.PersistentVolume).Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimRetain
	})
	e.Delete(reconcile.StatefulSets, "default", "db", "Background")
	fixture.Run(t, r)
	if left := controllertest.List[*corev1.PersistentVolume](e, reconcile.PersistentVolumes, ""); len(left) != 2 || len(removed) != 0 {
		t.Fatalf("claims outlive their set: %d volumes, %v removed", len(left), removed)
	}
	for _, name := range []string{"data-db-0", "data-db-1"} {
		e.Delete(reconcile.PersistentVolumeClaims, "default", name, "")
	}
	fixture.Run(t, r)
	left := controllertest.List[*corev1.PersistentVolume](e, reconcile.PersistentVolumes, "")
	if !slices.Equal(removed, []string{c.Spec.VolumeName}) || len(left) != 1 || left[0].Status.Phase != corev1.VolumeReleased {
		t.Fatalf("removed %v, left %+v", removed, left)
	}
	e.Delete(reconcile.PersistentVolumes, "", keep, "")
	fixture.Run(t, r)
	if left := controllertest.List[*corev1.PersistentVolume](e, reconcile.PersistentVolumes, ""); len(left) != 0 || len(removed) != 1 {
		t.Errorf("the policy Retain keeps what is in it: %d volumes, %v removed", len(left), removed)
	}
}

// The default class is made once. It reaches claims that were there before, and a user who deletes it is obeyed.
func TestTheDefaultClass(t *testing.T) {
	e := controllertest.New(t)
	unclassed := func(name string) *corev1.PersistentVolumeClaim {
		return claim(func(c *corev1.PersistentVolumeClaim) {
			c.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "PersistentVolumeClaim"}
			c.Name, c.UID, c.Spec.StorageClassName = name, "", nil
		})
	}
	classOf := func(name string) string {
		c := controllertest.Get[*corev1.PersistentVolumeClaim](e, reconcile.PersistentVolumeClaims, "default", name)
		if c.Spec.StorageClassName != nil {
			return *c.Spec.StorageClassName
		}
		return "none"
	}
	e.Create(reconcile.PersistentVolumeClaims, unclassed("early"))
	fixture.Run(t, e.Runner(1, withRemoval(nil)...))
	if got := classOf("early"); got != "standard" {
		t.Errorf("the claim that was there before has the class %s", got)
	}
	e.Delete(reconcile.StorageClasses, "", "standard", "")
	fixture.Run(t, e.Runner(1, withRemoval(nil)...)) // as after a restart
	if classes := controllertest.List[*storagev1.StorageClass](e, reconcile.StorageClasses, ""); len(classes) != 0 {
		t.Errorf("a deleted class comes back: %v", classes[0].Name)
	}
	e.Create(reconcile.PersistentVolumeClaims, unclassed("late"))
	r := e.Runner(1, withRemoval(nil)...)
	fixture.Run(t, r)
	if got := classOf("late"); got != "none" {
		t.Errorf("without a default class a claim has %s", got)
	}
	e.Create(reconcile.StorageClasses, &storagev1.StorageClass{
		TypeMeta:    metav1.TypeMeta{APIVersion: "storage.k8s.io/v1", Kind: "StorageClass"},
		ObjectMeta:  metav1.ObjectMeta{Name: "mine", Annotations: map[string]string{"storageclass.kubernetes.io/is-default-class": "true"}},
		Provisioner: volumes.VolumeDriver,
	})
	fixture.Run(t, r)
	c := controllertest.Get[*corev1.PersistentVolumeClaim](e, reconcile.PersistentVolumeClaims, "default", "late")
	if classOf("late") != "mine" || c.Status.Phase != corev1.ClaimBound {
		t.Errorf("a class that binds at once reaches the waiting claim: %s, %s", classOf("late"), c.Status.Phase)
	}
}

func TestTheProvisionerSteps(t *testing.T) {
	ours := func(c *corev1.PersistentVolumeClaim) {
		c.Annotations = map[string]string{"volume.kubernetes.io/storage-provisioner": volumes.VolumeDriver}
	}
	block := corev1.PersistentVolumeBlock
	made := func(pv *corev1.PersistentVolume) {
		pv.Annotations = map[string]string{"pv.kubernetes.io/provisioned-by": volumes.VolumeDriver}
		pv.Finalizers = []string{"external-provisioner.volume.kubernetes.io/finalizer"}
		pv.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimDelete
		pv.Spec.PersistentVolumeSource = corev1.PersistentVolumeSource{
			CSI: &corev1.CSIPersistentVolumeSource{Driver: volumes.VolumeDriver, VolumeHandle: "v"}}
	}
	going := func(pv *corev1.PersistentVolume) {
		now := metav1.NewTime(controllertest.Now)
		pv.DeletionTimestamp = &now
	}
	protected := func(pv *corev1.PersistentVolume) {
		pv.Finalizers = append(pv.Finalizers, "kubernetes.io/pv-protection")
	}
	raw := func(c *corev1.PersistentVolumeClaim) { c.Spec.VolumeMode = &block }
	old := &storagev1.CSIDriver{ObjectMeta: metav1.ObjectMeta{Name: volumes.VolumeDriver}}
	class := &storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: "manual"}, Provisioner: volumes.VolumeDriver}
	claimKey := reconcile.Key{Namespace: "default", Name: "c", Resource: reconcile.PersistentVolumeClaims}
	volumeKey := reconcile.Key{Name: "v", Resource: reconcile.PersistentVolumes}
	for name, test := range map[string]struct {
		key  reconcile.Key
		objs []runtime.Object
		want []string
	}{
		"a new cluster":             {reconcile.Key{}, nil, []string{"create storageclasses standard", "create csidrivers volume.kuberow.dev"}},
		"an old one":                {reconcile.Key{}, []runtime.Object{old}, nil},
		"somebody else's claim":     {claimKey, []runtime.Object{claim(), class}, nil},
		"a claim without its class": {claimKey, []runtime.Object{claim(ours)}, nil},
		"a claim": {claimKey, []runtime.Object{claim(ours), class}, []string{
			`event Normal Provisioning: External provisioner is provisioning volume for claim "default/c"`,
			"create persistentvolumes pvc-c-uid", "event Normal ProvisioningSucceeded: Successfully provisioned volume pvc-c-uid"}},
		"a claim that cannot be served": {claimKey, []runtime.Object{claim(ours, raw), class},
			[]string{`event Warning ProvisioningFailed: failed to provision volume with StorageClass "manual": ` +
				"raw block volumes are not supported"}},
		"a bound volume": {volumeKey, []runtime.Object{volume("v", "1Gi", "Bound", made)}, nil},
		"a released one": {volumeKey, []runtime.Object{volume("v", "1Gi", "Released", made)}, []string{"delete persistentvolumes v"}},
		"one that is being deleted": {volumeKey, []runtime.Object{volume("v", "1Gi", "Released", made, going)},
			[]string{"mutate persistentvolumes v"}},
		"one that is still protected":     {volumeKey, []runtime.Object{volume("v", "1Gi", "Bound", made, going, protected)}, nil},
		"one that somebody else has made": {volumeKey, []runtime.Object{volume("v", "1Gi", "Released")}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			v := controllertest.NewView(t, test.objs...)
			if got := v.Told(volumes.VolumeProvisioner(nil).Step(v, []reconcile.Key{test.key})); !slices.Equal(got, test.want) {
				t.Errorf("got  %q\nwant %q", got, test.want)
			}
		})
	}

	// An object stays as long as its storage does.
	v := controllertest.NewView(t, volume("v", "1Gi", "Released", made, going))
	out := volumes.VolumeProvisioner(func(string) error { return errors.New("the engine is away") }).Step(v, []reconcile.Key{volumeKey})
	err := out.Writes[0].Mutate(v.Get(reconcile.PersistentVolumes, "", "v").DeepCopyObject())
	if err == nil || !strings.Contains(err.Error(), "the engine is away") {
		t.Fatalf("the object goes though its storage does not: %v", err)
	}
	if said := out.Writes[0].Failed(err)[0].Event; said.Reason != "VolumeFailedDelete" {
		t.Errorf("a failure says %+v", said)
	}
}
