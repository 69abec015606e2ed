package cli

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kuberow/walkthrough/classroom/hub"
	"kuberow/walkthrough/classroom/hub/engine"
	"kuberow/walkthrough/classroom/hub/runner"
	"kuberow/walkthrough/classroom/hub/workspace"
	"kuberow/walkthrough/inspect/webui"
)

func classCommand() *cobra.Command {
	c := &cobra.Command{Use: "class", Short: "Host a class that works in the browser"}
	c.AddCommand(classServe(), &cobra.Command{
		Use: "workspace", Hidden: true, Args: NoArgs, // the first process of a student's container
		RunE: func(c *cobra.Command, _ []string) error {
			runtime.GOMAXPROCS(1) // see parallelStart
			return workspace.Serve(c.InOrStdin(), c.OutOrStdout())
		},
	}, classExercise(), classEditor(), classSchedule())
	return c
}

// parallelStart is how long an exercise may use several cores. A class has more students than cores, and with one,
// the runtime does not wake a second thread for every timer.
const parallelStart = 3 * time.Second

// classExercise is the process that runs an assignment in a student's container.
func classExercise() *cobra.Command {
	var w workspace.Work
	c := &cobra.Command{
		Use: "exercise KIND NAME STUDENT", Hidden: true, Args: cobra.ExactArgs(3),
		RunE: func(c *cobra.Command, args []string) error {
			go adjustHeapTarget(context.WithoutCancel(c.Context()), raiseHeapTarget())
			time.AfterFunc(parallelStart, func() { runtime.GOMAXPROCS(1) })
			w.Kind = args[0]
			w.Name = args[1]
			w.Student = args[2]
			return runner.Run(c.Context(), w)
		},
	}
	c.Flags().StringVar(&w.EarlierText, "earlier-text", "", "Checksum of an earlier text whose saved work resumes")
	return c
}

type classOptions struct {
	hub.Config
	address, cert, key, url string
	port                    int
	insecure                bool
	memoryMiB, diskMiB      int64
	timeLimit               time.Duration
	proxies                 []string
	certificate             *hub.Certificate
	clockFile               string
	memory                  *classMemory
}

func classServe() *cobra.Command {
	var o classOptions
	c := &cobra.Command{
		Use: "serve [WORK...]", Short: "Serve lessons, labs and drills to a class's browsers",
		Long: `Give each student a terminal and a cluster in the browser, and show the teacher
everyone's progress and grades. Each student gets a container on a Docker or
Podman engine. Run the command again to resume the class. It remembers most
flags, but not where it listens.

WORK is an exercise to assign. The teacher's page can assign more.
` + whichExercise,
		Example: `  kuberow class serve 1 2 repair
  kuberow class serve --schedule semester --start 2030-09-02 \
    --time-zone Europe/Berlin
  kuberow class serve --url https://class.example.org/ ./week-3`,
		RunE: func(c *cobra.Command, args []string) error {
			o.Assign = args
			if err := o.complete(c); err != nil {
				return err
			}
			if err := o.listen(c.Context()); err != nil {
				return err
			}
			defer func() { _ = o.Listener.Close() }()
			err := hub.Serve(c.Context(), o.Config)
			if errors.As(err, new(hub.EngineError)) {
				return o.memory.blame(err, "engine", "image", "runtime", "linux-binary")
			}
			return err
		},
	}
	o.addFlags(c)
	return c
}

// complete adds the remembered flags to the given ones, and checks the result.
func (o *classOptions) complete(c *cobra.Command) (err error) {
	o.Log = c.ErrOrStderr()
	if o.memory, err = recallClassFlags(c.Flags(), o.File, o.Log); err != nil {
		return err
	}
	o.Flags = o.memory.Flags
	o.Limits.Memory = o.memoryMiB << 20
	o.Limits.Disk = o.diskMiB << 20
	if err = o.validate(); err == nil {
		err = o.readCourseFlags(c)
	}
	if err != nil {
		return misuse(c, "%w", err)
	}
	return nil
}

func (o *classOptions) addFlags(c *cobra.Command) {
	f := c.Flags()
	f.StringVar(&o.File, "file", "class.db", "SQLite file that holds the class")
	f.StringVar(&o.address, "bind-address", "127.0.0.1", "IP address to listen on")
	f.IntVar(&o.port, "port", 8000, "Port to listen on; 0 picks a free one")
	f.StringVar(&o.url, "url", "", "Address at which browsers reach the class, such as that of a reverse proxy")
	f.StringVar(&o.cert, "tls-cert-file", "", "Certificate for HTTPS")
	f.StringVar(&o.key, "tls-private-key-file", "", "Private key of that certificate")
	f.BoolVar(&o.insecure, "insecure-http", false, "Allow plain HTTP beyond loopback, which exposes keys and terminals")
	f.StringArrayVar(&o.Engines, "engine", nil, "Docker host or context; repeat it to spread students over several")
	f.StringVar(&o.Image, "image", engine.DefaultImage, "Image of the students' containers")
	f.StringVar(&o.Runtime, "runtime", "", "OCI runtime of the containers, such as runsc (default: the engine's)")
	f.StringArrayVar(&o.Binaries, "linux-binary", nil,
		"Linux build of kuberow for the containers, if the engine's system or CPU differs (default: this program)")
	f.IntVar(&o.MaxStudents, "max-students", 60, "Number of students who can join")
	f.Int64Var(&o.memoryMiB, "memory", 512, "Memory limit per student in MiB, including their files")
	f.Int64Var(&o.diskMiB, "disk", 128, "Size of a student's home directory in MiB")
	f.Float64Var(&o.Limits.CPUs, "cpus", 1, "CPU limit per student")
	f.Int64Var(&o.Limits.Processes, "processes", 256, "Limit on processes and threads per student")
	f.DurationVar(&o.IdleTimeout, "idle-timeout", 20*time.Minute, "Time without input after which a container is stopped")
	o.addCourseFlags(c)
}

func (o *classOptions) validate() (err error) {
	const programMiB = 256
	address := net.ParseIP(o.address)
	switch needed := o.diskMiB*3/2 + programMiB; {
	case address == nil || o.port < 0 || o.port > 65535:
		return fmt.Errorf("--bind-address must be an IP address, and --port from 0 to 65535")
	case (o.cert == "") != (o.key == ""):
		return errors.New("--tls-cert-file and --tls-private-key-file need each other; to forget both, pass --tls-cert-file ''")
	case !address.IsLoopback() && o.cert == "" && !o.insecure:
		return fmt.Errorf("plain HTTP on %s would expose keys and terminals to the network; "+
			"pass --tls-cert-file, use a reverse proxy on this machine, or pass --insecure-http", o.address)
	case o.diskMiB < 32 || o.diskMiB > 512:
		return fmt.Errorf("--disk must be from 32 to 512 MiB, got %d", o.diskMiB)
	case o.memoryMiB < needed || o.memoryMiB > 1<<20:
		return fmt.Errorf("--memory must be from %d MiB to 1 TiB, because it includes the files that --disk allows", needed)
	case !(o.Limits.CPUs >= 0.1 && o.Limits.CPUs <= 1024) || o.Limits.Processes < 100:
		return fmt.Errorf("--cpus must be at least 0.1, and --processes at least 100")
	case o.MaxStudents < 1 || o.IdleTimeout < time.Second:
		return fmt.Errorf("--max-students must be at least 1, and --idle-timeout at least 1s")
	case o.url == "":
		return nil
	}
	o.URL, err = url.Parse(strings.TrimSuffix(o.url, "/") + "/")
	if err != nil || !isBaseURL(o.URL) {
		return fmt.Errorf("--url must look like https://class.example.org/, got %q", o.url)
	}
	allowed := o.insecure || slices.Contains(o.memory.recalled, "url") // an earlier start had the flag
	if host := o.URL.Hostname(); o.URL.Scheme == "http" && !allowed && host != "localhost" &&
		!net.ParseIP(host).IsLoopback() {
		return fmt.Errorf("--url %s is plain HTTP beyond loopback; use https, or pass --insecure-http", o.url)
	}
	o.Proxied = o.cert == ""
	return nil
}

// isBaseURL reports whether u is an HTTP or HTTPS URL with a host and no credentials, query or fragment.
func isBaseURL(u *url.URL) bool {
	isHTTP := u.Scheme == "https" || u.Scheme == "http"
	hasExtras := u.User != nil || u.RawQuery != "" || u.Fragment != ""
	return isHTTP && u.Host != "" && !hasExtras
}

func (o *classOptions) listen(ctx context.Context) (err error) {
	scheme := "http"
	if o.cert != "" {
		o.certificate, err = hub.LoadCertificate(o.cert, o.key, o.Log)
		if err != nil {
			return o.memory.blame(fmt.Errorf("read the TLS certificate: %w", err), "tls-cert-file", "tls-private-key-file")
		}
		scheme = "https"
		o.TLS = o.certificate.Config()
	}
	if o.Listener, err = webui.Listen(ctx, o.address, o.port, "--port"); err != nil || o.URL != nil {
		return err
	}
	port := strconv.Itoa(o.Listener.Addr().(*net.TCPAddr).Port)
	o.URL = &url.URL{Scheme: scheme, Host: net.JoinHostPort(o.publicHost(), port), Path: "/"}
	return nil
}

// publicHost guesses the name by which students reach this machine.
func (o *classOptions) publicHost() string {
	if o.TLS != nil {
		for _, name := range o.certificate.Current().Leaf.DNSNames {
			if !strings.Contains(name, "*") {
				return name
			}
		}
	}
	interfaces, _ := net.Interfaces()
	for _, i := range interfaces {
		addresses, _ := i.Addrs()
		for _, a := range addresses {
			n, ok := a.(*net.IPNet)
			bridge := strings.HasPrefix(i.Name, "docker") || strings.HasPrefix(i.Name, "br-")
			if ok && !bridge && net.ParseIP(o.address).IsUnspecified() && n.IP.To4() != nil && n.IP.IsGlobalUnicast() {
				return n.IP.String()
			}
		}
	}
	return o.address
}
