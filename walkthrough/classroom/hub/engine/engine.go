// Package engine runs the students' containers on Docker or Podman engines.
//
// Every container and image that it creates has the class's label and a name that starts with the class's prefix.
// It removes nothing else.
package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/filters"
	"github.com/docker/docker/api/types/image"
	"github.com/docker/docker/api/types/system"

	"kuberow/docker/dockerhost"
	"kuberow/walkthrough/classroom/hub/workspace"
)

// DefaultImage has a shell, vi and the usual utilities.
const DefaultImage = "busybox:1.37"

const labelClass = "kuberow.dev/class"

// pingTimeout is long enough for a busy engine.
const pingTimeout = 15 * time.Second

// Config selects the engines, and describes the containers.
type Config struct {
	Engines  []string // hosts or Docker contexts; empty for the one that the docker command uses
	Image    string
	Runtime  string   // OCI runtime; empty for the engine's default
	Binaries []string // kuberow for Linux, one per architecture; empty for this program
	Limits   workspace.Limits
}

// Pool is the engines of one class.
type Pool struct {
	Config
	class   string
	engines []*engine

	mu     sync.Mutex
	placed map[string]*engine // by container name
}

type engine struct {
	*dockerhost.Engine
	memory int64
	base   string // the ID of the teacher's image there
	image  string // the class's image there; base if that already has this build of kuberow
}

// Open prepares each engine, and proves with a container that it enforces the limits. It removes the class's
// leftover containers and images, except for the containers to keep, which can then be attached to.
func Open(ctx context.Context, c Config, class string, keep []string, log io.Writer) (_ *Pool, err error) {
	p := &Pool{Config: c, class: class, placed: map[string]*engine{}}
	defer func() {
		if err != nil {
			_ = p.Close(context.WithoutCancel(ctx), keep)
		}
	}()
	if len(c.Engines) == 0 {
		c.Engines = []string{""}
	}
	for _, name := range c.Engines {
		connection, err := dockerhost.ConnectTo(ctx, name)
		if err != nil {
			return nil, fmt.Errorf("%w; a class needs a Docker or Podman engine", err)
		}
		e := &engine{Engine: connection}
		p.engines = append(p.engines, e)
		if err := p.prepare(ctx, e, log); err != nil {
			return nil, fmt.Errorf("%s at %s: %w", e.Product, e.DaemonHost(), err)
		}
	}
	return p, p.prune(ctx, keep, true)
}

func (p *Pool) prepare(ctx context.Context, e *engine, log io.Writer) error {
	info, err := e.Info(ctx)
	if err != nil {
		return err
	}
	if err := checkSupport(info); err != nil {
		return err
	}
	e.memory = info.MemTotal
	if e.image, err = p.buildImage(ctx, e, log); err != nil {
		return err
	}
	probe, err := p.startOn(ctx, e, p.newName("probe"), 0)
	if err != nil {
		return err
	}
	probe.Close()
	return e.remove(ctx, probe.Name)
}

const limitsAdvice = "a rootless engine needs cgroup v2 with the cpu, memory and pids controllers delegated"

func checkSupport(info system.Info) error {
	var missing []string
	for name, supported := range map[string]bool{
		"memory": info.MemoryLimit, "CPU time": info.CPUCfsQuota, "processes": info.PidsLimit,
	} {
		if !supported {
			missing = append(missing, name)
		}
	}
	slices.Sort(missing)
	if missing != nil {
		return fmt.Errorf("the engine cannot limit %s; %s", strings.Join(missing, ", "), limitsAdvice)
	}
	return nil
}

func (p *Pool) prefix() string { return "kuberow-class-" + p.class }

// Start starts a container on the engine with the fewest for its memory. If that fails, it tries the others.
func (p *Pool) Start(ctx context.Context, student int64) (*Container, error) {
	return p.start(ctx, fmt.Sprint(student), student)
}

func (p *Pool) start(ctx context.Context, role string, student int64) (c *Container, err error) {
	var tried []*engine
	for range p.engines {
		name := p.newName(role)
		e := p.place(name, tried)
		if c, err = p.startOn(ctx, e, name, student); err == nil {
			break
		}
		p.forget(name)
		tried = append(tried, e)
	}
	return c, err
}

func (p *Pool) place(name string, except []*engine) *engine {
	p.mu.Lock()
	defer p.mu.Unlock()
	count := map[*engine]float64{}
	for _, e := range p.placed {
		count[e]++
	}
	others := slices.DeleteFunc(slices.Clone(p.engines), func(e *engine) bool { return slices.Contains(except, e) })
	p.placed[name] = slices.MinFunc(others, func(a, b *engine) int {
		return cmp.Compare((count[a]+1)/float64(a.memory), (count[b]+1)/float64(b.memory))
	})
	return p.placed[name]
}

func (p *Pool) forget(name string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.placed, name)
}

func (p *Pool) engineOf(name string) *engine {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.placed[name]
}

var errGone = errors.New("the container is gone")

// Attach connects to a container that is already running.
func (p *Pool) Attach(ctx context.Context, name string) (*Container, error) {
	e := p.engineOf(name)
	if e == nil && !strings.HasPrefix(name, p.prefix()+"-") {
		return nil, errors.New("the container was started for another copy of this class")
	}
	if e == nil {
		return nil, errGone
	}
	c, err := attach(ctx, e, name, false)
	if err != nil && e.isGone(ctx, name) {
		return nil, errGone
	}
	if err != nil {
		return nil, err
	}
	if student, isExam := examinee(name); isExam {
		return p.asExam(c, student), nil
	}
	return c, nil
}

// Remove removes a container, if it exists.
func (p *Pool) Remove(ctx context.Context, name string) error {
	e := p.engineOf(name)
	if e == nil {
		return nil
	}
	p.forget(name)
	err := e.remove(ctx, name)
	if _, isExam := examinee(name); isExam {
		err = errors.Join(err, e.remove(ctx, name+shellSuffix))
	}
	return err
}

// Close removes the class's containers, except those to keep, and the images that these do not use.
func (p *Pool) Close(ctx context.Context, keep []string) error {
	err := p.prune(ctx, keep, false)
	for _, e := range p.engines {
		err = errors.Join(err, e.Close())
	}
	return err
}

func (p *Pool) prune(ctx context.Context, keep []string, keepImage bool) (failed error) {
	ours := filters.NewArgs(filters.Arg("label", labelClass+"="+p.class))
	for _, e := range p.engines {
		containers, err := e.ContainerList(ctx, container.ListOptions{All: true, Filters: ours})
		failed = errors.Join(failed, err)
		for _, c := range containers {
			// A container also inherits the label from the class's image.
			switch name := strings.TrimPrefix(strings.Join(c.Names, ","), "/"); {
			case slices.Contains(keep, name):
				p.mu.Lock()
				p.placed[name] = e
				p.mu.Unlock()
			case slices.Contains(keep, strings.TrimSuffix(name, shellSuffix)): // it stays with its exam's cluster
			case strings.HasPrefix(name, p.prefix()+"-"):
				failed = errors.Join(failed, e.remove(ctx, c.ID))
			}
		}
		images, err := e.ImageList(ctx, image.ListOptions{Filters: ours})
		failed = errors.Join(failed, err)
		for _, one := range images {
			if one.ID == e.base { // it has the class's label if the teacher chose an image that an earlier hub left
				continue
			}
			for _, tag := range one.RepoTags {
				if strings.HasPrefix(tag, p.repository()+":") && (tag != e.image || !keepImage) {
					_, _ = e.ImageRemove(ctx, tag, image.RemoveOptions{}) // fails while a container uses it
				}
			}
		}
	}
	return failed
}

// Ping reports whether any engine responds. The error names those that do not.
func (p *Pool) Ping(ctx context.Context) (usable bool, failed error) {
	for _, e := range p.engines {
		ctx, cancel := context.WithTimeout(ctx, pingTimeout)
		_, err := e.Ping(ctx)
		cancel()
		if err != nil {
			failed = errors.Join(failed, fmt.Errorf("the container engine at %s is unreachable", e.DaemonHost()))
		}
		usable = usable || err == nil
	}
	return usable, failed
}
