package images

import "path/filepath"

// Nodes returns the images that nodes need, and those that the documentation uses. tools is the directory of coredns.
func Nodes(tools string) []Image {
	busybox := BusyBox()
	nginx := Nginx()
	busybox.Name = "library/busybox"
	nginx.Name = "library/nginx"
	pause := Image{Name: "pause", layers: []*layer{base()}, entrypoint: []string{"sleep", "2147483647"}}
	return []Image{busybox, nginx, pause, CoreDNS(tools)}
}

// CoreDNS stands in for coredns. conda-forge's release is older than the cache option "disable", which kubeadm sets.
func CoreDNS(tools string) Image {
	const start = `sed '/^ *disable /d' "$2" >/dev/shm/Corefile && exec coredns -conf /dev/shm/Corefile`
	return Image{
		Name:       "coredns/coredns",
		layers:     []*layer{base(), upstreamProgram(tools, "coredns")},
		entrypoint: []string{"sh", "-c", start, "sh"},
	}
}

// ControlPlane returns the images of kubeadm's static pods, with the programs in dir.
func ControlPlane(dir string) []Image {
	all := []Image{{Name: "kube-proxy", layers: []*layer{base()}}} // kubeadm pulls it, but it never runs
	for _, name := range []string{"kube-apiserver", "kube-controller-manager", "kube-scheduler"} {
		all = append(all, Image{Name: name, layers: []*layer{base(), upstreamProgram(dir, name)}})
	}
	return all
}

// upstreamProgram returns a layer with a program that needs no more than the C library in base.
func upstreamProgram(dir, name string) *layer {
	return newLayer().copy("/usr/local/bin/"+name, 0o755, filepath.Join(dir, name))
}
