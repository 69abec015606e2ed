package podsupport

// The rest of the table: fields that have no rules. Only tests read these lists, to prove that no field is missing and
// to generate the manual.

// applied are applied by both runtimes.
var applied = fields{
	"PodSpec": "volumes initContainers containers ephemeralContainers restartPolicy terminationGracePeriodSeconds " +
		"activeDeadlineSeconds dnsPolicy dnsConfig serviceAccountName nodeName shareProcessNamespace securityContext " +
		"hostname subdomain setHostnameAsFQDN hostnameOverride hostAliases readinessGates enableServiceLinks",
	"PodSecurityContext": "runAsUser runAsGroup runAsNonRoot supplementalGroups fsGroup fsGroupChangePolicy",
	"PodDNSConfig":       "nameservers searches options",
	"PodDNSConfigOption": "name value",
	"PodReadinessGate":   "conditionType",
	"HostAlias":          "ip hostnames",

	"Container": "name image imagePullPolicy command args workingDir ports env envFrom resizePolicy restartPolicy " +
		"restartPolicyRules volumeMounts livenessProbe readinessProbe startupProbe lifecycle terminationMessagePath " +
		"terminationMessagePolicy securityContext stdin stdinOnce tty",
	"EphemeralContainer":              "targetContainerName",
	"SecurityContext":                 "runAsUser runAsGroup runAsNonRoot readOnlyRootFilesystem",
	"ContainerPort":                   "name containerPort protocol hostPort hostIP",
	"ContainerResizePolicy":           "resourceName restartPolicy",
	"ContainerRestartRule":            "exitCodes",
	"ContainerRestartRuleOnExitCodes": "operator values",
	"VolumeMount":                     "name mountPath readOnly subPath subPathExpr",

	"EnvVar":                "name value valueFrom",
	"EnvVarSource":          "fieldRef resourceFieldRef configMapKeyRef secretKeyRef",
	"EnvFromSource":         "prefix configMapRef secretRef",
	"ConfigMapEnvSource":    "optional",
	"SecretEnvSource":       "optional",
	"ConfigMapKeySelector":  "key optional",
	"SecretKeySelector":     "key optional",
	"ObjectFieldSelector":   "apiVersion fieldPath",
	"ResourceFieldSelector": "containerName resource divisor",
	"LocalObjectReference":  "name",

	"Probe": "initialDelaySeconds timeoutSeconds periodSeconds successThreshold failureThreshold " +
		"terminationGracePeriodSeconds",
	"ProbeHandler":     "exec httpGet tcpSocket",
	"Lifecycle":        "postStart preStop stopSignal",
	"LifecycleHandler": "exec httpGet sleep",
	"ExecAction":       "command",
	"HTTPGetAction":    "path port scheme httpHeaders protocol",
	"HTTPHeader":       "name value",
	"TCPSocketAction":  "port",
	"SleepAction":      "seconds",

	"Volume":           "name",
	"VolumeSource":     "emptyDir hostPath configMap secret downwardAPI projected persistentVolumeClaim ephemeral",
	"VolumeProjection": "secret configMap downwardAPI serviceAccountToken clusterTrustBundle podCertificate",

	"EmptyDirVolumeSource":              "sizeLimit mode",
	"HostPathVolumeSource":              "path",
	"PersistentVolumeClaimVolumeSource": "claimName readOnly",
	"ConfigMapVolumeSource":             "items defaultMode defaultUser optional",
	"SecretVolumeSource":                "secretName items defaultMode defaultUser optional",
	"KeyToPath":                         "key path mode user",
	"DownwardAPIVolumeSource":           "items defaultMode defaultUser",
	"DownwardAPIVolumeFile":             "path fieldRef resourceFieldRef mode user",
	"ProjectedVolumeSource":             "sources defaultMode defaultUser",
	"SecretProjection":                  "items optional",
	"ConfigMapProjection":               "items optional",
	"DownwardAPIProjection":             "items",
	"ServiceAccountTokenProjection":     "user audience expirationSeconds path",
	"ClusterTrustBundleProjection":      "user name signerName labelSelector optional path",
	"PodCertificateProjection": "user signerName keyType maxExpirationSeconds credentialBundlePath keyPath " +
		"certificateChainPath userAnnotations",
}

// controlPlane are applied by admission, the scheduler or a controller, whatever the runtime.
var controlPlane = fields{
	"PodSpec": "affinity nodeSelector tolerations topologySpreadConstraints schedulerName schedulingGates priority " +
		"priorityClassName preemptionPolicy overhead serviceAccount automountServiceAccountToken",
	"EphemeralVolumeSource": "volumeClaimTemplate",
}

// likeUpstream do nothing on a Linux kubelet either.
var likeUpstream = fields{
	"PodSecurityContext": "windowsOptions",
	"SecurityContext":    "windowsOptions",
	"LifecycleHandler":   "tcpSocket",
}

// dropped belong to alpha features, and never reach a node.
var dropped = fields{
	"PodSpec":         "schedulingGroup evictionResponders",
	"Container":       "hostCgroupNamespace",
	"SecurityContext": "cgroupOptions",
	"VolumeMount":     "bindMountOptions",
}

// invalid belong to alpha features that confine a pod, so the API server refuses them instead.
var invalid = fields{"PodSpec": "podNetwork", "SeccompProfile": "oci"}
