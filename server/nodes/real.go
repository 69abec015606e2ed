package nodes

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"kuberow/api/kubeletclient"
	"kuberow/controllers"
	"kuberow/docker/dockerhost"
	"kuberow/server/clock"
	"kuberow/server/settings"
	"kuberow/sqlstore"
)

// realNodes are machines with stock kubelets. The server runs no kubelet, runtime or gateway of its own.
type realNodes struct{ config *settings.Settings }

func (n *realNodes) Describe() string {
	if !n.config.Address(n.config.SecurePort).IsValid() {
		return "left to the Nodes that you register; for machines to join, set --advertise-address"
	}
	return "run by the machines that join; see kuberow node add"
}

func (n *realNodes) Connect(context.Context, *sqlstore.Store, *clock.Stepped) (*settings.Settings, error) {
	return n.config, nil
}

func (n *realNodes) Close() (string, error) { return "", nil }

func (n *realNodes) Access(r Routing) *Access {
	flags := n.config.Real
	client := &kubeletclient.Client{
		TLS: r.KubeletTLS, AddressTypes: flags.KubeletAddressTypes, Timeout: flags.KubeletTimeout,
		Dial: (&net.Dialer{Timeout: flags.KubeletTimeout}).DialContext, Routes: dockerhost.HostRoutes,
		Node: func(ctx context.Context, name string) (*corev1.Node, error) {
			obj, err := r.Reader().Get(ctx, controllers.Nodes, "", name)
			node, _ := obj.(*corev1.Node)
			return node, err
		},
	}
	access := virtualAccess(n.config, r) // with no nodes
	access.Router = remoteRouter{Router: access.Router, client: client}
	access.Kubelets = client
	access.Gateway = noGateway("this cluster has real nodes, and the server opens no ports for them; " +
		"use a NodePort Service or kubectl port-forward")
	return access
}

func (n *realNodes) Lead(ctx context.Context, t *Term, o controllers.Options) (*Running, error) {
	record, err := n.record(ctx, t, nil)
	if err != nil {
		return nil, err
	}
	o.RealNodes = true
	o.PodRanges.Bits = record.NodeMaskSize
	if o.PodRanges.Cluster, err = netip.ParsePrefix(record.PodRange); err != nil {
		return nil, fmt.Errorf("read the stored pod range: %w", err)
	}
	o.Join.Endpoint = record.WorkerEndpoint()
	o.Join.PodRange = record.PodRange
	o.Join.ImageRepository = n.config.Real.ImageRepository
	o.Join.Version, _, _ = strings.Cut(t.Version, "+")
	return &Running{
		Controllers: settings.ControllersFor(o),
		MembersChanged: func(ctx context.Context, up []settings.MemberAddress) error {
			_, err := n.record(ctx, t, up)
			return err
		},
	}, nil
}

// record stores this member's settings, and the addresses of some others.
func (n *realNodes) record(ctx context.Context, t *Term, others []settings.MemberAddress) (settings.RealRecord, error) {
	last, err := t.readRuntime(ctx)
	if err != nil {
		return settings.RealRecord{}, err
	}
	members, err := t.Store.Members(ctx)
	if err != nil {
		return settings.RealRecord{}, err
	}
	record := n.config.MergeInto(last.Real)
	record.Members = slices.DeleteFunc(slices.Clone(record.Members), func(old settings.MemberAddress) bool {
		return !slices.ContainsFunc(members, func(m sqlstore.Member) bool { return m.ID == old.ID })
	})
	self := settings.MemberAddress{ID: t.Raft.Status().Member, Address: n.config.Address(t.Port)}
	record = record.WithAddress(self)
	for _, m := range others {
		record = record.WithAddress(m)
	}
	t.saveRuntime(ctx, settings.RuntimeRecord{Name: settings.None, Real: record})
	return record, nil
}

// remoteRouter reaches pods through their nodes' kubelets.
type remoteRouter struct {
	Router // for exec, attach and port forwarding, which package stream proxies without calling it
	client *kubeletclient.Client
}

func (r remoteRouter) LocateKubelet(ctx context.Context, node string) (*url.URL, *http.Transport, error) {
	return r.client.Locate(ctx, node)
}

func (r remoteRouter) Logs(ctx context.Context, pod *corev1.Pod, o *corev1.PodLogOptions, w io.Writer) error {
	return r.client.Logs(ctx, pod, o, w)
}

func (r remoteRouter) Dial(ctx context.Context, pod *corev1.Pod, _ string, port int32) (net.Conn, error) {
	return r.client.DialPod(ctx, pod, port)
}

func (r remoteRouter) DialEndpoint(ctx context.Context, network, address string) (net.Conn, error) {
	return r.client.Dial(ctx, network, address)
}
