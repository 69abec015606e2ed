package podns

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestMain lets the test binary be the command, which needs to use sockets.
func TestMain(m *testing.M) {
	if os.Getenv("BE_SERVER") == "" {
		os.Exit(m.Run())
	}
	if err := serve(); err != nil {
		fmt.Println(err)
	}
}

// serve reads an address from each connection, and replies with what it gets from there.
func serve() error {
	listener, err := net.Listen("tcp4", os.Getenv("BE_SERVER"))
	if err != nil {
		return err
	}
	fmt.Println("listening")
	for {
		client, err := listener.Accept()
		if err != nil {
			return err
		}
		address, _ := bufio.NewReader(client).ReadString('\n')
		join(client, func() (net.Conn, error) { return net.Dial("tcp4", strings.TrimSpace(address)) })
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func needNamespaces(t *testing.T) {
	t.Helper()
	if err := exec.Command("unshare", "--map-root-user", "--mount", "--net", "true").Run(); err != nil {
		t.Skip("user namespaces are not available: ", err)
	}
	must(t, Available(t.TempDir()))
}

func write(t *testing.T, dir, name, text string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	must(t, os.MkdirAll(filepath.Dir(path), 0o755))
	must(t, os.WriteFile(path, []byte(text), 0o644))
	return path
}

func TestMountsLeaveTheHostAlone(t *testing.T) {
	needNamespaces(t)
	host := t.TempDir()
	scratch := t.TempDir()
	file := write(t, scratch, "volume/file", "mounted")
	volume := filepath.Dir(file)
	write(t, host, "sibling", "kept")
	write(t, host, "covered/old", "hidden")
	write(t, host, "was-file", "hidden")
	must(t, os.Symlink("sibling", filepath.Join(host, "link")))
	must(t, os.Symlink("nowhere", filepath.Join(host, "dangling")))
	listing := func() string {
		out, err := exec.Command("ls", "-R", host).CombinedOutput()
		must(t, err)
		return string(out)
	}
	before := listing()

	const inRoot, inTmp = "/kuberow-podns-test", "/tmp/kuberow-podns-test"
	directories := []string{
		inRoot + "/a/b", inTmp, "/var/run/secrets/kuberow-podns-test",
		host + "/new/a", host + "/covered", host + "/was-file", host + "/dangling", host + "/covered/nested",
	}
	spec := Spec{Scratch: scratch, Hostname: "shop-0", Mounts: []Mount{{Source: file, Target: host + "/one-file"}}}
	script := "set -e; hostname=$(uname -n); echo $hostname; cat one-file sibling link; test ! -e covered/old"
	want := "shop-0\nmountedkeptkept"
	for _, dir := range directories {
		spec.Mounts = append(spec.Mounts, Mount{Source: volume, Target: dir})
		script += "; cat " + dir + "/file"
		want += "mounted"
	}
	cmd := exec.Command("sh", "-c", "cat sibling >/dev/null && cd "+host+" && "+script+"; exit 7")
	cmd.Dir = host
	var out strings.Builder
	cmd.Stdout = &out
	cmd.Stderr = &out
	pod, err := Start(cmd, spec, cmd.Start)
	must(t, err)
	defer pod.Close()
	err = cmd.Wait()
	if out.String() != want || cmd.ProcessState.ExitCode() != 7 {
		t.Errorf("got %q and %v; want %q and status 7", out.String(), err, want)
	}
	if after := listing(); after != before {
		t.Errorf("the host has changed from\n%s\nto\n%s", before, after)
	}
	for _, path := range []string{inRoot, inTmp, directories[2]} {
		if _, err := os.Lstat(path); err == nil {
			t.Errorf("%s exists on the host", path)
		}
	}
}

// output runs a script in new namespaces, with arguments.
func output(t *testing.T, spec Spec, dir, script string, args ...string) string {
	t.Helper()
	cmd := exec.Command("sh", append([]string{"-c", script, "sh"}, args...)...)
	cmd.Dir = dir
	var out strings.Builder
	cmd.Stdout = &out
	pod, err := Start(cmd, spec, cmd.Start)
	must(t, err)
	defer pod.Close()
	must(t, cmd.Wait())
	return out.String()
}

// The covered directory stands for /tmp. It holds the volume's own source, and everything that the command needs.
func TestEmptyingAVolumeSparesTheHost(t *testing.T) {
	needNamespaces(t)
	covered := t.TempDir()
	var hostFiles []string
	for _, name := range []string{"other", "work/op.sh", "bin/real", "run/config/key"} {
		hostFiles = append(hostFiles, write(t, covered, name, name+"\n"))
	}
	write(t, covered, "run/volume/old", "")
	write(t, covered, "work/tmp/old", "")
	must(t, os.Symlink("bin/real", covered+"/link"))
	spec := Spec{
		Scratch: covered + "/run",
		Mounts: []Mount{
			{Source: covered + "/run/volume", Target: covered},
			{Source: covered + "/run/config", Target: covered + "/certs/tls", ReadOnly: true},
			{Source: covered + "/run/config", Target: "/zz-kuberow-podns-test", ReadOnly: true},
		},
		Needed: []Needed{
			{Path: covered}, {Path: covered + "/work"}, {Path: covered + "/link"}, {Path: covered + "/missing"},
			{Path: covered + "/work/tmp", Writable: true},
		},
	}
	const script = `cat "$1/id"; test -e "$1/other" && echo sees the host
		rm -rf "${1:?}"/* ./*
		cat op.sh "$1/link" "$1/certs/tls/key"; echo new >tmp/new; echo restarted >"$1/id"`
	want := "work/op.sh\nbin/real\nrun/config/key\n"
	for _, want := range []string{want, "restarted\n" + want} {
		if got := output(t, spec, covered+"/work", script, covered); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	output(t, spec, covered, "rm -rf ./*; :") // the working directory is the volume
	for _, file := range hostFiles {
		_, err := os.Stat(file)
		must(t, err)
	}
	if _, err := os.Stat(covered + "/run/volume/id"); err == nil {
		t.Error("the volume was not emptied")
	}
}

func TestVolumeAtTmp(t *testing.T) {
	needNamespaces(t)
	volume := filepath.Dir(write(t, t.TempDir(), "only", ""))
	spec := Spec{Scratch: t.TempDir(), Mounts: []Mount{{Source: volume, Target: "/tmp"}}}
	if got := output(t, spec, "/", "ls -A /tmp"); got != "only\n" {
		t.Errorf("/tmp has %q", got)
	}
}

func TestFailedMountIsReported(t *testing.T) {
	needNamespaces(t)
	cmd := exec.Command("true")
	dir := t.TempDir()
	mounts := []Mount{{Source: dir + "/missing", Target: "/config"}}
	_, err := Start(cmd, Spec{Scratch: dir, Mounts: mounts}, cmd.Start)
	if err == nil || !strings.HasPrefix(err.Error(), "mount /config: ") || cmd.Wait() == nil {
		t.Errorf("got %v", err)
	}
}

func TestPodsShareAPortNumber(t *testing.T) {
	needNamespaces(t)
	for i, listen := range []string{"127.0.0.1:80", ":80", "10.244.0.7:80"} { // all keep running
		host, err := net.Listen("tcp4", "127.0.0.1:0")
		must(t, err)
		t.Cleanup(func() { _ = host.Close() })
		go func() {
			if conn, err := host.Accept(); err == nil {
				_, _ = fmt.Fprint(conn, "server ", i)
				_ = conn.Close()
			}
		}()
		pod := startServer(t, listen, &Network{Address: "10.244.0.7", Ports: []int{443}, Server: host.Addr().String()})
		if got := fetch(t, pod, "127.0.0.1:443"); got != fmt.Sprint("server ", i) {
			t.Errorf("pod %d reached %q", i, got)
		}
		if _, err := pod.Dial(81); err == nil || pod.ReachedOut() {
			t.Errorf("a closed port: got %v, and ReachedOut is %t", err, pod.ReachedOut())
		}
		// The host's loopback is out of reach, and so is a neighbor of the pod's address.
		outside := []string{host.Addr().String(), "10.244.0.8:80"}[i%2]
		if got := fetch(t, pod, outside); got != "" || !pod.ReachedOut() {
			t.Errorf("%s: got %q, and ReachedOut is %t", outside, got, pod.ReachedOut())
		}
	}
}

func startServer(t *testing.T, address string, network *Network) *Pod {
	t.Helper()
	self, err := os.Executable()
	must(t, err)
	// The shell ends the server when its input closes.
	cmd := exec.Command("sh", "-c", `"$0" & read -r line; kill $!`, self)
	cmd.Env = append(os.Environ(), "BE_SERVER="+address)
	in, err := cmd.StdinPipe()
	must(t, err)
	out, err := cmd.StdoutPipe()
	must(t, err)
	pod, err := Start(cmd, Spec{Scratch: t.TempDir(), Network: network}, cmd.Start)
	must(t, err)
	t.Cleanup(func() {
		_ = in.Close()
		_ = cmd.Wait()
		pod.Close()
	})
	if line, _ := bufio.NewReader(out).ReadString('\n'); line != "listening\n" {
		t.Fatalf("the server printed %q", line)
	}
	return pod
}

func fetch(t *testing.T, pod *Pod, address string) string {
	t.Helper()
	conn, err := pod.Dial(80)
	must(t, err)
	defer conn.Close()
	_, err = fmt.Fprintln(conn, address)
	must(t, err)
	reply, err := io.ReadAll(conn)
	must(t, err)
	return string(reply)
}
