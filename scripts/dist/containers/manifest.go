//go:build linux

package main

import "time"

// These are the parts of Kubernetes's objects that the stand-ins act on.

type metadata struct {
	Name, Namespace, UID       string
	Labels                     map[string]string
	DeletionTimestamp          *time.Time
	DeletionGracePeriodSeconds int
}

type podManifest struct {
	Metadata metadata
	Spec     struct {
		Hostname, Subdomain, ServiceAccountName, RestartPolicy string
		EnableServiceLinks                                     bool
		SecurityContext                                        struct{ RunAsUser, RunAsGroup, FSGroup int }
		InitContainers, Containers                             []containerManifest
		Volumes                                                []volumeManifest
	}
}

type keyReference struct{ Name, Key string }

type containerManifest struct {
	Name, Image   string
	Command, Args []string
	Stdin         bool
	Env           []struct {
		Name, Value string
		ValueFrom   *struct {
			FieldRef                      *struct{ FieldPath string }
			ConfigMapKeyRef, SecretKeyRef *keyReference
		}
	}
	EnvFrom      []struct{ SecretRef keyReference }
	VolumeMounts []struct {
		Name, MountPath string
		ReadOnly        bool
	}
	Ports []struct {
		Name          string
		ContainerPort int
	}
	Resources                                   struct{ Limits struct{ Memory string } }
	SecurityContext                             struct{ ReadOnlyRootFilesystem bool }
	StartupProbe, LivenessProbe, ReadinessProbe *probeManifest
	Lifecycle                                   struct {
		PreStop *struct{ Sleep *struct{ Seconds int } }
	}
}

type probeManifest struct {
	HTTPGet                                         struct{ Path, Port string }
	PeriodSeconds, TimeoutSeconds, FailureThreshold int
}

type volumeManifest struct {
	Name                  string
	EmptyDir              *struct{}
	PersistentVolumeClaim *struct{ ClaimName string }
	Secret                *struct {
		SecretName  string
		DefaultMode uint32
		Items       []struct{ Key, Path string }
	}
	// Projected is the service account's volume, which the API server adds.
	Projected *struct{ DefaultMode uint32 }
}

type serviceManifest struct {
	Metadata metadata
	Spec     struct {
		ClusterIP string
		Ports     []servicePort
	}
}

type servicePort struct {
	Name string
	Port int
}

type endpointSlice struct {
	Metadata  metadata
	Ports     []servicePort
	Endpoints []struct {
		Addresses  []string
		Hostname   string
		Conditions struct{ Ready bool }
	}
}
