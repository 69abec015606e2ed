package podsupport

import corev1 "k8s.io/api/core/v1"

// row describes fields that are treated alike.
type row struct {
	fields            fields
	docker, simulated support
}

// fields are JSON names, separated by spaces, for each type of k8s.io/api/core/v1.
type fields map[string]string

// support is what one runtime does with a row's fields.
type support struct {
	rules []rule
	note  string // for the manual
}

func except(rules ...rule) support { return support{rules: rules} }

func noted(note string, rules ...rule) support { return support{rules: rules, note: note} }

// both is a row in which the runtimes do not differ.
func both(f fields, s support) row { return row{f, s, s} }

// table has the fields that a runtime does not apply in every case, or that need a note. The others are in plain.go.
//
// On Docker, a setting that confines a pod is never merely Warned. The exception is seLinuxOptions, which a kubelet
// also ignores on a host without SELinux, and which upstream's conformance tests set.
var table = []row{
	{
		fields{"PodSpec": "hostUsers"},
		noted("All pods of an engine share one range of IDs.", rule{
			outcome: Refused, without: UserNamespaces, when: "`false`", pod: usesUserNamespace,
			message: "can't set `spec.hostUsers: false`, runtime does not support user namespaces",
		}),
		except(rule{
			when: "`false`", pod: usesUserNamespace,
			message: "hostUsers: false is not simulated: user IDs are not mapped",
		}),
	},
	{
		fields{"PodSpec": "hostNetwork"},
		except(
			rule{outcome: Refused, without: HostAccess, pod: usesHostNetwork, message: "cannot apply hostNetwork"},
			rule{
				without: NodeNetwork, pod: usesHostNetwork,
				message: "The pod may be cut off from Services, other pods and its probes",
			},
		),
		support{},
	},
	{
		fields{"PodSpec": "hostPID"},
		except(rule{outcome: Refused, without: HostAccess, pod: usesHostPID, message: "cannot apply hostPID"}),
		except(rule{when: "set without `--system-pods`"}),
	},
	{
		fields{"PodSpec": "hostIPC"},
		except(rule{outcome: Refused, without: HostAccess, pod: usesHostIPC, message: "cannot apply hostIPC"}),
		except(rule{pod: usesHostIPC, message: "hostIPC is not simulated: the pod shares no memory with its node"}),
	},
	{
		fields{"PodSpec": "runtimeClassName"},
		noted("Both of those names select the engine's default runtime.", rule{
			outcome: Refused, when: "the handler is not `runc` or `crun`", pod: needsAnotherRuntime,
			message: "no runtime is configured for the handler of the pod's RuntimeClass; " +
				"create the class again with runc or crun",
		}),
		except(rule{
			pod:     hasRuntimeClass,
			message: "The handler of a RuntimeClass is not simulated: the pod runs like any other",
		}),
	},
	{
		fields{"PodSpec": "os", "PodOS": "name"},
		except(rule{
			outcome: Rejected, reason: "PodOSNotSupported", when: "not `linux`", pod: needsAnotherOS,
			message: "Failed to admit pod as the OS field doesn't match node OS",
		}),
		except(rule{
			when: "not `linux`", pod: needsAnotherOS, message: "Windows is not simulated: the pod runs on Linux",
		}),
	},
	{
		fields{"SecurityContext": "privileged"},
		except(rule{
			outcome: Refused, without: HostAccess, container: isPrivileged, message: "cannot apply privileged",
		}),
		noted("It grants all capabilities, but no devices."),
	},
	{
		fields{"SecurityContext": "capabilities", "Capabilities": "add drop"},
		noted("A name may start with `CAP_`, and an unknown name is an error. On Podman, a user other than root " +
			"gets no capability beyond Podman's defaults, even from a file."),
		noted("Programs check `CHOWN`, `DAC_OVERRIDE`, `FOWNER`, `KILL`, `SETGID`, `SETUID`, " +
			"`SYS_PTRACE` and `NET_RAW`."),
	},
	{
		fields{"SecurityContext": "allowPrivilegeEscalation"},
		support{},
		noted("The setuid bit has no effect in either case."),
	},
	{
		fields{
			"PodSecurityContext": "appArmorProfile", "SecurityContext": "appArmorProfile",
			"AppArmorProfile": "type localhostProfile",
		},
		noted("A container whose profile is not loaded fails to start.", rule{
			outcome: Rejected, reason: "AppArmor", without: AppArmor, when: "not `Unconfined`",
			container: appArmorIs(corev1.AppArmorProfileTypeRuntimeDefault, corev1.AppArmorProfileTypeLocalhost),
			message:   "Cannot enforce AppArmor",
		}),
		noted("No program does what the default profile forbids.", rule{
			when: "`Localhost`", container: appArmorIs(corev1.AppArmorProfileTypeLocalhost),
			message: "AppArmor is not simulated: the Localhost profile has no effect, and need not be loaded",
		}),
	},
	{
		fields{
			"PodSecurityContext": "seccompProfile", "SecurityContext": "seccompProfile",
			"SeccompProfile": "type localhostProfile",
		},
		noted("If unset, the engine's default profile applies.",
			rule{
				outcome: Refused, when: "`Localhost`", container: seccompIs(corev1.SeccompProfileTypeLocalhost),
				message: "cannot load seccomp profile: virtual nodes have no Localhost profiles; " +
					"create the pod again with RuntimeDefault",
			},
			rule{
				outcome: Refused, without: Seccomp, when: "`RuntimeDefault`",
				container: seccompIs(corev1.SeccompProfileTypeRuntimeDefault), message: "cannot enforce seccomp",
			},
		),
		noted("No program does what the default profile forbids.", rule{
			when: "`Localhost`", container: seccompIs(corev1.SeccompProfileTypeLocalhost),
			message: "Seccomp is not simulated: the Localhost profile has no effect, and need not exist",
		}),
	},
	{
		fields{
			"PodSecurityContext": "seLinuxOptions", "SecurityContext": "seLinuxOptions",
			"SELinuxOptions": "user role type level",
		},
		noted("A kubelet on such a host runs the pod too.", rule{
			without: SELinux, container: hasSELinuxLabel, message: "seLinuxOptions have no effect",
		}),
		except(rule{container: hasSELinuxLabel, message: "SELinux is not simulated: seLinuxOptions have no effect"}),
	},
	both(fields{"PodSecurityContext": "seLinuxChangePolicy"}, except(rule{
		pod: setsSELinuxChangePolicy, message: "seLinuxChangePolicy has no effect: volumes do not get the pod's label",
	})),
	{
		fields{"SecurityContext": "procMount"},
		noted("`Unmasked` needs `hostUsers: false`."),
		except(rule{
			when: "`Unmasked`", container: unmasksProc, message: "procMount is not simulated: /proc is unchanged",
		}),
	},
	{
		fields{"PodSecurityContext": "supplementalGroupsPolicy"},
		noted("With `runAsGroup`, the image's groups are never added.",
			rule{
				outcome: Rejected, reason: "SupplementalGroupsPolicyNotSupported",
				when: "`Strict` without `runAsGroup`", container: strictWithoutGroup,
				message: "SupplementalGroupsPolicy=Strict is not supported in this node unless runAsGroup is set",
			},
			rule{
				when: "`Merge` with `runAsGroup`", container: mergesWithGroup,
				message: "supplementalGroupsPolicy Merge has no effect: runAsGroup excludes the image's groups",
			},
		),
		noted("The image's groups are never added.", rule{
			when: "`Merge`", container: mergesGroups,
			message: "supplementalGroupsPolicy Merge is not simulated: the image's groups are not added",
		}),
	},
	{
		fields{"PodSecurityContext": "sysctls", "Sysctl": "name value"},
		noted("All namespaced sysctls are allowed, including those that a kubelet calls unsafe."),
		except(rule{pod: setsSysctls, message: "Kernel parameters are not simulated: sysctls have no effect"}),
	},
	{
		fields{"Container": "resources", "ResourceRequirements": "limits requests"},
		except(
			rule{
				without: MemoryLimits, when: "memory is limited", container: limits(corev1.ResourceMemory),
				message: "The memory limit is not enforced",
			},
			rule{
				without: CPULimits, when: "CPU is limited", container: limits(corev1.ResourceCPU),
				message: "The CPU limit is not enforced",
			},
			tinyMemoryLimit, storageLimit, hugePagesLimit,
		),
		except(tinyMemoryLimit, storageLimit, hugePagesLimit),
	},
	{
		fields{"PodSpec": "resources"},
		except(rule{
			when: "the containers together could exceed a limit", pod: sharesPodLimit,
			message: "The pod's limits apply separately to each container that has none, not to their sum",
		}),
		except(rule{
			when: "it has limits", pod: hasPodLimits,
			message: "Pod-level limits are not simulated: only the limits of containers apply",
		}),
	},
	both(
		fields{
			"PodSpec": "resourceClaims", "PodResourceClaim": "name resourceClaimName resourceClaimTemplateName",
			"ResourceRequirements": "claims", "ResourceClaim": "name request",
		},
		except(rule{pod: claimsDevices, message: "resourceClaims are not allocated: the pod runs without devices"}),
	),
	both(fields{"ContainerRestartRule": "action"}, except(rule{
		when: "`RestartAllContainers`", container: restartsAllContainers,
		message: "RestartAllContainers is not supported: only the container that exits is restarted",
	})),
	both(
		fields{"EnvVarSource": "fileKeyRef", "FileKeySelector": "volumeName path key optional"},
		except(rule{outcome: Refused}),
	),
	{
		fields{"PodSpec": "imagePullSecrets"},
		support{},
		noted("No registry checks the credentials."),
	},
	{
		fields{"ProbeHandler": "grpc", "GRPCAction": "port service mode"},
		support{},
		noted("It fails against a modelled server, and otherwise succeeds.", rule{when: "the server is not modelled"}),
	},
	{
		fields{"HTTPGetAction": "host", "TCPSocketAction": "host"},
		support{},
		noted("The probe or hook then succeeds.", rule{when: "not the pod's address"}),
	},
	{
		fields{"VolumeMount": "recursiveReadOnly"},
		except(rule{
			outcome: Refused, without: RecursiveReadOnly, when: "`Enabled`", container: requiresRecursiveReadOnly,
			message: "a volume requested recursive read-only mode, but it is not supported by the runtime",
		}),
		noted("Read-only mounts are always recursive."),
	},
	{
		fields{"VolumeMount": "mountPropagation"},
		noted("Only `hostPath` and `local` volumes propagate mounts."),
		except(rule{
			when: "not `None`", container: propagatesMounts,
			message: "mountPropagation is not simulated: programs cannot mount file systems",
		}),
	},
	{
		fields{"Container": "volumeDevices", "VolumeDevice": "name devicePath"},
		except(rule{outcome: Refused, container: usesBlockDevices, message: "volumeDevices are not supported"}),
		except(rule{container: usesBlockDevices, message: "volumeDevices are not simulated: the devices are missing"}),
	},
	both(fields{"EmptyDirVolumeSource": "medium"}, except(rule{
		when: "`HugePages`", pod: mountsHugePages,
		message: "Huge pages are not supported: the emptyDir is an ordinary directory",
	})),
	{
		fields{"HostPathVolumeSource": "type"},
		support{},
		except(rule{when: "it requires a path that is missing, or a file where there is an empty directory"}),
	},
	{
		fields{"VolumeSource": "image", "ImageVolumeSource": "reference pullPolicy"},
		support{},
		noted("The volume is empty and writable.", rule{}),
	},
	{
		otherStorage,
		except(rule{outcome: Refused}),
		noted("The volume is empty.", rule{}),
	},
}

var (
	storageLimit = rule{
		when: "`ephemeral-storage` is limited", container: limits(corev1.ResourceEphemeralStorage),
		message: "The ephemeral-storage limit is not enforced",
	}
	tinyMemoryLimit = rule{
		outcome: Refused, when: "a memory limit is below `1Mi`", pod: hasTinyMemoryLimit,
		message: "a memory limit below 1Mi is too low to start a container; " +
			"use the suffix Mi, because a plain number means bytes, and m thousandths of a byte",
	}
	hugePagesLimit = rule{
		when: "huge pages are limited", container: limitsHugePages, message: "The limit on huge pages is not enforced",
	}
)

var otherStorage = fields{
	"VolumeSource": "csi nfs iscsi fc flexVolume gitRepo awsElasticBlockStore azureDisk azureFile cephfs cinder " +
		"flocker gcePersistentDisk glusterfs photonPersistentDisk portworxVolume quobyte rbd scaleIO storageos " +
		"vsphereVolume",
}
