package main

import (
	"context"
	"flag"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"
	conversion "k8s.io/kubernetes/test/images/agnhost/crd-conversion-webhook"
	"k8s.io/kubernetes/test/images/agnhost/webhook"
)

// commands are those of the image agnhost that tests of webhooks run in a pod.
var commands = map[string]*cobra.Command{"webhook": webhook.CmdWebhook, "crd-conversion-webhook": conversion.CmdCrdConversionWebhook}

func isServer(name string) bool { return commands[name] != nil }

// serve is what such a pod's container would do.
func serve(args []string) {
	cmd := commands[args[0]]
	logging := flag.NewFlagSet("", flag.ExitOnError)
	klog.InitFlags(logging)
	cmd.Flags().AddGoFlagSet(logging)
	cmd.SetArgs(args[1:])
	if err := cmd.Execute(); err != nil {
		os.Exit(1)
	}
}

// account is where a container finds the token of its pod.
const account = "/run/secrets/kubernetes.io/serviceaccount"

// runServers runs the program of each webhook server's pod on this machine, from when the simulated pod runs until it is
// deleted. One that cannot listen yet, as the last test's still does, is started again, as its pod's restartPolicy says.
func (c *cluster) runServers(ctx context.Context) error {
	config, err := clientcmd.BuildConfigFromFlags("", c.kubeconfig())
	if err != nil {
		return fmt.Errorf("read kubeconfig: %w", err)
	}
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return fmt.Errorf("make client: %w", err)
	}
	address, err := url.Parse(config.Host)
	if err != nil {
		return fmt.Errorf("read kubeconfig: %w", err)
	}
	c.host, c.port = address.Hostname(), address.Port()
	running := map[string]context.CancelFunc{} // by uid; the informer calls one handler at a time
	started := func(object any) {
		pod := object.(*corev1.Pod)
		args := pod.Spec.Containers[0].Args
		if len(args) == 0 || !isServer(args[0]) || pod.Status.Phase != corev1.PodRunning || running[string(pod.UID)] != nil {
			return
		}
		ctx, cancel := context.WithCancel(ctx)
		running[string(pod.UID)] = cancel
		go c.runServer(ctx, client, pod)
	}
	factory := informers.NewSharedInformerFactory(client, 0)
	pods := factory.Core().V1().Pods().Informer()
	pods.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc:    started,
		UpdateFunc: func(_, pod any) { started(pod) },
		DeleteFunc: func(object any) {
			if pod, ok := object.(*corev1.Pod); ok && running[string(pod.UID)] != nil {
				running[string(pod.UID)]()
			}
		},
	})
	factory.Start(ctx.Done())
	return nil
}

func (c *cluster) runServer(ctx context.Context, client kubernetes.Interface, pod *corev1.Pod) {
	args, err := c.mount(ctx, client, pod)
	if err == nil {
		err = c.logIn(ctx, client, pod)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "conformance:", err)
		return
	}
	self, err := os.Executable()
	if err != nil {
		fmt.Fprintln(os.Stderr, "conformance:", err)
		return
	}
	log, err := os.Create(filepath.Join(c.dir, pod.Namespace+".log"))
	if err != nil {
		fmt.Fprintln(os.Stderr, "conformance:", err)
		return
	}
	defer log.Close()
	script := "mount -t tmpfs none /run && mkdir -p $1 && cp $0/* $1 && shift && exec \"$@\""
	for ctx.Err() == nil {
		cmd := exec.CommandContext(ctx, "unshare", append([]string{"--mount", "sh", "-c", script, c.accountOf(pod), account, self}, args...)...)
		cmd.Env = append(os.Environ(), "KUBERNETES_SERVICE_HOST="+c.host, "KUBERNETES_SERVICE_PORT="+c.port)
		cmd.Stdout, cmd.Stderr = log, log
		cmd.Run()
		time.Sleep(50 * time.Millisecond)
	}
}

// mount writes the Secrets that the pod mounts into files, and returns its arguments with the paths of these.
func (c *cluster) mount(ctx context.Context, client kubernetes.Interface, pod *corev1.Pod) ([]string, error) {
	args := pod.Spec.Containers[0].Args
	for _, volume := range pod.Spec.Volumes {
		if volume.Secret == nil {
			continue
		}
		secret, err := client.CoreV1().Secrets(pod.Namespace).Get(ctx, volume.Secret.SecretName, metav1.GetOptions{})
		if err != nil {
			return nil, fmt.Errorf("read what pod %s mounts: %w", pod.Name, err)
		}
		dir := filepath.Join(c.dir, "mounts", string(pod.UID), volume.Name)
		if err := write(dir, secret.Data); err != nil {
			return nil, err
		}
		for _, mount := range pod.Spec.Containers[0].VolumeMounts {
			if mount.Name == volume.Name {
				args = replaced(args, mount.MountPath, dir)
			}
		}
	}
	return args, nil
}

func (c *cluster) accountOf(pod *corev1.Pod) string {
	return filepath.Join(c.dir, "mounts", string(pod.UID), "account")
}

// logIn writes what a program in the pod reaches the API server with.
func (c *cluster) logIn(ctx context.Context, client kubernetes.Interface, pod *corev1.Pod) error {
	token, err := client.CoreV1().ServiceAccounts(pod.Namespace).CreateToken(ctx, pod.Spec.ServiceAccountName, &authenticationv1.TokenRequest{}, metav1.CreateOptions{})
	if err != nil {
		return fmt.Errorf("get token for pod %s: %w", pod.Name, err)
	}
	root, err := client.CoreV1().ConfigMaps(pod.Namespace).Get(ctx, "kube-root-ca.crt", metav1.GetOptions{})
	if err != nil {
		return fmt.Errorf("get authority for pod %s: %w", pod.Name, err)
	}
	files := map[string][]byte{"token": []byte(token.Status.Token), "ca.crt": []byte(root.Data["ca.crt"]), "namespace": []byte(pod.Namespace)}
	return write(c.accountOf(pod), files)
}

func write(dir string, files map[string][]byte) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("make what a pod mounts: %w", err)
	}
	for name, data := range files {
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o600); err != nil {
			return fmt.Errorf("write what a pod mounts: %w", err)
		}
	}
	return nil
}

func replaced(args []string, old, new string) []string {
	var out []string
	for _, arg := range args {
		out = append(out, strings.ReplaceAll(arg, old, new))
	}
	return out
}
