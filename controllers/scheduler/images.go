package scheduler

import (
	"math"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// A node that already has a pod's images starts it sooner. Only real kubelets list images in a Node's status.

// imageSizes returns the size in bytes of each image on a node, by each of its names.
func imageSizes(n *corev1.Node) map[string]int64 {
	sizes := map[string]int64{}
	for _, image := range n.Status.Images {
		for _, name := range image.Names {
			sizes[name] = image.SizeBytes
		}
	}
	return sizes
}

// imagesOf returns the images of a pod's containers and volumes, each with a tag or digest.
func imagesOf(p *corev1.Pod) (names []string) {
	for _, c := range slices.Concat(p.Spec.InitContainers, p.Spec.Containers) {
		names = append(names, c.Image)
	}
	for _, v := range p.Spec.Volumes {
		if v.Image != nil {
			names = append(names, v.Image.Reference)
		}
	}
	for i, name := range names {
		if !strings.Contains(path.Base(name), ":") {
			names[i] += ":latest"
		}
	}
	return names
}

// imageLocality scores the bytes that a node need not pull. An image counts in proportion to the nodes that have it,
// or else all replicas would follow the first.
func (c *cluster) imageLocality(p *corev1.Pod) scorer {
	const (
		negligible = 23 << 20   // bytes in total
		huge       = 1000 << 20 // bytes per image
	)
	images := imagesOf(p)
	holders := make([]float64, len(images))
	for i, name := range images {
		for _, n := range c.nodes {
			if _, ok := n.images[name]; ok {
				holders[i]++
			}
		}
	}
	return func(n *nodeState) float64 {
		saved := 0.0
		for i, name := range images {
			saved += float64(n.images[name]) * holders[i] / float64(len(c.nodes))
		}
		score := highest * (saved - negligible) / (huge*float64(len(images)) - negligible)
		return math.Floor(min(max(score, 0), highest))
	}
}
