package diagnose

// The conditions and Events with which a controller says that it has stopped or is skipping work. They come from
// Kubernetes 1.37: every Event in pkg/controller, pkg/scheduler and pkg/registry/core/service, and every condition type
// of a built-in kind. The tables below have those that can hold while no rule reports the object. These are the rest.
//
// A rule reports these, or the object is listed as not ready or being deleted:
//
//	Workloads     Available, FailedCreate, ReplicaSetCreateError, FailedDaemonPod, RecreateInProgress
//	Job           Failed, FailureTarget
//	Pod           PodScheduled, Initialized, Ready, DisruptionTarget, FailedScheduling, BindingConditionsPending,
//	              FailedAttachVolume, FailedBinding, FailedResourceClaimCreation, FailedWorkloadCreate, evictions
//	Claim         FailedBinding, VolumeMismatch, ExternalProvisioning, ProvisioningFailed, ClaimLost, ClaimMisbound
//	Budget        NoPods, and InsufficientPods during a drain
//	Node          Ready, the pressures, NetworkUnavailable, NodeNotReady
//	Deletions     the conditions of a Namespace, and Terminating of a CustomResourceDefinition
//	Other kinds   Ready and Available, as of an APIService or a ServiceCIDR
//
// These Events repeat a condition below:
//
//	Autoscaler    FailedGetScale, FailedComputeMetricsReplicas, FailedRescale, and those about its selector
//	Budget        CalculateExpectedPodCountFailed
//
// After these, the controller continues, or has nothing left to do:
//
//	CronJob       TooManyMissedTimes, UnexpectedJob, MissingJob, UnsupportedSchedule
//	Job           TooManySucceededPods
//	Autoscaler    TooFewReplicas, ScaledToZero, the limits on its rate, stabilization, FailedUpdateStatus
//	Budget        UnmanagedPods, NotDeleted, MultiplePodDisruptionBudgets
//	Claim         WaitForFirstConsumer, Unused, Resizing, ModifyingVolume, ProvisioningCleanupFailed
//	Service       the repairs of addresses and ports, the limits on mirroring, and failures to write the old Endpoints
//	Others        ConflictingController, OwnerRefInvalidNamespace, a failed rollback, a denied certificate request,
//	              SELinux conflicts, NonStructuralSchema, the maintenance conditions of a Node
//
// SelectingAll needs an empty selector, which validation rejects.

import "time"

// A conditionSignal matches a condition. An empty reason matches any.
type conditionSignal struct {
	Type, Status, Reason string

	isIntended bool // someone asked for it; such a note also appears beside a finding, which it may explain
}

// conditionSignals are by kind. The first that matches describes the object.
var conditionSignals = map[string][]conditionSignal{
	"Deployment": {
		{Type: "Progressing", Status: "Unknown", Reason: "DeploymentPaused", isIntended: true},
		{Type: "ReplicaFailure", Status: "True"},
		{Type: "Progressing", Status: "False"},
	},
	"ReplicaSet":            {{Type: "ReplicaFailure", Status: "True"}},
	"ReplicationController": {{Type: "ReplicaFailure", Status: "True"}},
	"Job":                   {{Type: "Suspended", Status: "True", isIntended: true}},
	"HorizontalPodAutoscaler": {
		{Type: "AbleToScale", Status: "False"},
		{Type: "ScalingActive", Status: "False", Reason: "ScalingDisabled", isIntended: true},
		{Type: "ScalingActive", Status: "False"},
		{Type: "ScalingLimited", Status: "True", Reason: "TooManyReplicas"},
	},
	"PodDisruptionBudget": {{Type: "DisruptionAllowed", Status: "False", Reason: "SyncFailed"}},
	"Pod": {
		{Type: "PodResizePending", Status: "True"},
		{Type: "PodResizeInProgress", Status: "True", Reason: "Error"},
	},
	"PersistentVolumeClaim": {
		{Type: "ControllerResizeError", Status: "True"},
		{Type: "NodeResizeError", Status: "True"},
		{Type: "ModifyVolumeError", Status: "True"},
		{Type: "FileSystemResizePending", Status: "True"},
	},
	"CustomResourceDefinition":  {{Type: "NamesAccepted", Status: "False"}},
	"CertificateSigningRequest": {{Type: "Failed", Status: "True"}},
	"FlowSchema":                {{Type: "Dangling", Status: "True"}},
	"StorageVersionMigration":   {{Type: "Failed", Status: "True"}},
}

// An eventSignal matches Events. No controller withdraws an Event, so one holds only until the object's spec changes,
// an Event in endedBy follows, or holds returns false.
type eventSignal struct {
	reasons []string
	endedBy []string
	holds   func(o *controlled, e controllerEvent) bool // may be nil
}

var eventSignals = map[string][]eventSignal{
	"CronJob": {
		{
			reasons: []string{
				"MissSchedule", "InvalidSchedule", "UnparseableSchedule", "UnParseableCronJobSchedule", "UnknownTimeZone",
			},
			holds: func(o *controlled, e controllerEvent) bool { return e.Time.After(o.Status.LastScheduleTime.Time) },
		},
		{reasons: []string{"FailedGet", "FailedDelete"}, endedBy: []string{"SuccessfulDelete"}, holds: isRetried},
	},
	"Job":         {failedDelete, {reasons: []string{"UnknownCompletionMode"}}},
	"DaemonSet":   {failedDelete},
	"StatefulSet": {failedDelete, failedUpdate, {reasons: []string{"UnknownStrategy"}}},
	"Service": {{
		reasons: []string{"FailedToUpdateEndpointSlices", "FailedToListEndpointSlices", "FailedToListPods"},
		// A single conflict is routine, and no Event reports the success that follows it.
		holds: func(o *controlled, e controllerEvent) bool { return e.Count > 1 && isRetried(o, e) },
	}},
	"PersistentVolumeClaim": {{
		reasons: []string{"ExternalExpanding", "VolumeResizeFailed"},
		holds: func(o *controlled, _ controllerEvent) bool {
			return o.Status.Capacity.Storage().Cmp(*o.Spec.Resources.Requests.Storage()) < 0
		},
	}},
	"PersistentVolume": {{
		reasons: []string{"VolumeFailedDelete", "VolumeFailedRecycle", "VolumeUnknownReclaimPolicy"},
		holds:   func(o *controlled, _ controllerEvent) bool { return o.Status.Phase == "Failed" },
	}},
}

var (
	failedDelete = eventSignal{[]string{"FailedDelete"}, []string{"SuccessfulDelete"}, isRetried}
	failedUpdate = eventSignal{[]string{"FailedUpdate"}, []string{"SuccessfulUpdate"}, isRetried}
)

// longestBackoff is the longest delay after which a controller repeats a write that failed.
const longestBackoff = 1000 * time.Second

// isRetried reports whether an error is recent enough that the controller may be waiting to try again.
func isRetried(o *controlled, e controllerEvent) bool { return o.now.Sub(e.Time) <= longestBackoff }
