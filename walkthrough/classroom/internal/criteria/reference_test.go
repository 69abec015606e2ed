package criteria

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

// A claim is a random part of an expectation, with its meaning as a function on Kubernetes' own types.
type claim[T any] struct {
	text  string
	holds func(T) bool
}

func pick[T any](r *rand.Rand, options ...T) T { return options[r.IntN(len(options))] }

// orEither returns a claim, or anyOf with several, which may be nested.
func orEither[T any](r *rand.Rand, next func(*rand.Rand) claim[T]) claim[T] {
	if r.IntN(4) > 0 {
		return next(r)
	}
	a := orEither(r, next)
	b := orEither(r, next)
	return claim[T]{"{anyOf: [" + a.text + ", " + b.text + "]}", func(v T) bool { return a.holds(v) || b.holds(v) }}
}

func numberClaim(r *rand.Rand) claim[int] {
	n := r.IntN(3)
	return pick(r,
		claim[int]{fmt.Sprint(n), func(v int) bool { return v == n }},
		claim[int]{fmt.Sprintf("{atLeast: %d}", n), func(v int) bool { return v >= n }},
		claim[int]{fmt.Sprintf("{atMost: %d}", n), func(v int) bool { return v <= n }})
}

// quantified returns a claim about several items or objects. some is the format that asks for one.
func quantified[T any](r *rand.Rand, item claim[T], some string) claim[[]T] {
	count := func(items []T) (n int) {
		for _, v := range items {
			if item.holds(v) {
				n++
			}
		}
		return n
	}
	number := orEither(r, numberClaim)
	return pick(r,
		claim[[]T]{fmt.Sprintf(some, item.text), func(v []T) bool { return count(v) > 0 }},
		claim[[]T]{"{none: " + item.text + "}", func(v []T) bool { return count(v) == 0 }},
		claim[[]T]{"{every: " + item.text + "}", func(v []T) bool { return len(v) > 0 && count(v) == len(v) }},
		claim[[]T]{"{count: " + number.text + ", of: " + item.text + "}", func(v []T) bool { return number.holds(count(v)) }})
}

func portsClaim(r *rand.Rand) claim[[]corev1.ContainerPort] {
	number := orEither(r, numberClaim)
	port := claim[corev1.ContainerPort]{
		"{hostPort: " + number.text + "}", func(p corev1.ContainerPort) bool { return number.holds(int(p.HostPort)) },
	}
	length := claim[[]corev1.ContainerPort]{
		"{count: " + number.text + "}", func(ports []corev1.ContainerPort) bool { return number.holds(len(ports)) },
	}
	return pick(r, length, quantified(r, port, "[%s]"), quantified(r, port, "[%s]"))
}

func containerClaim(r *rand.Rand) claim[corev1.Container] {
	ports := orEither(r, portsClaim)
	isPrivileged := func(c corev1.Container) bool { return c.SecurityContext != nil && *c.SecurityContext.Privileged }
	return pick(r, []claim[corev1.Container]{
		{"{ports: " + ports.text + "}", func(c corev1.Container) bool { return ports.holds(c.Ports) }},
		{"{securityContext: {privileged: true}}", isPrivileged},
		{"{image: {anyOf: [null, a]}}", func(c corev1.Container) bool { return c.Image != "b" }},
		{"{image: a, anyOf: [{tty: true}, {ports: " + ports.text + "}]}", func(c corev1.Container) bool {
			return c.Image == "a" && (c.TTY || ports.holds(c.Ports))
		}},
	}...)
}

func podClaim(r *rand.Rand) claim[corev1.Pod] {
	containers := orEither(r, func(r *rand.Rand) claim[[]corev1.Container] {
		return quantified(r, orEither(r, containerClaim), "[%s]")
	})
	spec := "spec: {containers: " + containers.text + "}}"
	holds := func(p corev1.Pod) bool { return containers.holds(p.Spec.Containers) }
	return pick(r,
		claim[corev1.Pod]{"{kind: Pod, " + spec, holds},
		claim[corev1.Pod]{"{kind: Pod, metadata: {name: p1}, " + spec, func(p corev1.Pod) bool {
			return p.Name == "p1" && holds(p)
		}})
}

func clusterClaim(r *rand.Rand) claim[[]corev1.Pod] {
	if r.IntN(5) == 0 {
		a := orEither(r, clusterClaim)
		b := orEither(r, clusterClaim)
		return claim[[]corev1.Pod]{"[" + a.text + ", " + b.text + "]", func(v []corev1.Pod) bool {
			return a.holds(v) && b.holds(v)
		}}
	}
	for {
		// With a name, every is about that object alone.
		c := quantified(r, orEither(r, podClaim), "%s")
		if !strings.HasPrefix(c.text, "{every") || !strings.Contains(c.text, "p1") {
			return c
		}
	}
}

func randomPod(r *rand.Rand, i int) (pod corev1.Pod) {
	pod.Kind = "Pod"
	pod.Namespace = "default"
	pod.Name = fmt.Sprint("p", i)
	for range r.IntN(4) {
		c := corev1.Container{Name: pick(r, "x", "y", "z"), Image: pick(r, "", "a", "b"), TTY: r.IntN(2) == 0}
		if r.IntN(2) == 0 {
			c.SecurityContext = &corev1.SecurityContext{Privileged: new(r.IntN(2) == 0)}
		}
		for range r.IntN(3) {
			c.Ports = append(c.Ports, corev1.ContainerPort{HostPort: r.Int32N(3)})
		}
		pod.Spec.Containers = append(pod.Spec.Containers, c)
	}
	return pod
}

func TestOperatorsAgreeWithAReference(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	var pods [][]corev1.Pod
	var clusters []*cluster
	for i := range 12 {
		var some []corev1.Pod
		var documents []string
		for j := range i % 4 {
			some = append(some, randomPod(r, j))
			text, _ := json.Marshal(some[j])
			documents = append(documents, string(text))
		}
		pods = append(pods, some)
		clusters = append(clusters, clusterOf(t, documents...))
	}
	results := map[bool]int{}
	for range 250 {
		c := orEither(r, clusterClaim)
		condition := conditionOf(t, c.text)
		for i, stored := range clusters {
			ok, seen := stored.judge(t, condition)
			if ok != c.holds(pods[i]) || seen == "" {
				t.Fatalf("%s in cluster %d: got %t, %q", c.text, i, ok, seen)
			}
			results[ok]++
		}
	}
	if min(results[true], results[false]) < 500 {
		t.Errorf("too few cases pass, or too few fail: %v", results)
	}
	t.Log(results)
}
