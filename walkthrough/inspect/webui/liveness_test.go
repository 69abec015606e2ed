package webui_test

import (
	"context"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/golden/cluster"
	"kuberow/walkthrough/inspect/webui"
)

// expectStatus waits for the label of the timeline's button, and for the banner, which is empty if warning is.
func (b *browser) expectStatus(button, warning string) {
	b.t.Helper()
	b.until(`feed.last > 0`)
	b.shows("#live", button)
	if warning == "" {
		b.until(`$('#stopped').textContent === ''`)
		return
	}
	b.shows("#stopped", warning)
}

// serveFile returns the link of kuberow ui.
func serveFile(ctx context.Context, t *testing.T, path string) string {
	t.Helper()
	ctx, cancel := context.WithCancel(ctx)
	listener, err := webui.Listen(ctx, "127.0.0.1", 0, "")
	if err != nil {
		t.Fatal(err)
	}
	keys := make(chan string, 2)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if err := webui.ServeFile(ctx, listener, path, func(key string) { keys <- key }, io.Discard); err != nil {
			t.Error(err)
			close(keys)
		}
	}()
	t.Cleanup(func() {
		cancel()
		<-ended
	})
	return "http://" + listener.Addr().String() + "/?key=" + <-keys
}

// imitateSuspension points a kubeconfig at a port whose connections only the kernel accepts.
func imitateSuspension(t *testing.T, kubeconfig string) (resume func()) {
	t.Helper()
	s := &served{t: t}
	listener, err := webui.Listen(t.Context(), "127.0.0.1", 0, "")
	s.must(err)
	original, err := os.ReadFile(kubeconfig)
	s.must(err)
	config, err := clientcmd.Load(original)
	s.must(err)
	for _, entry := range config.Clusters {
		entry.Server = "https://" + listener.Addr().String()
	}
	s.must(clientcmd.WriteToFile(*config, kubeconfig))
	return func() {
		s.must(os.WriteFile(kubeconfig, original, 0o600))
		s.must(listener.Close())
	}
}

func TestASilentFeedIsNotLive(t *testing.T) {
	b := open(t, newSaver(t, storeWith(t, "kubectl apply")).url+"#kind=pods")
	b.expectStatus("Live", "")
	b.ask(`(watchdog.patience = 1, watchdog.reset())`)
	b.expectStatus("Latest", "The server is not responding")
	b.ask(`watchdog.patience = 1e6`)
	b.expectStatus("Live", "") // by a heartbeat, because nothing is written
}

func TestBannerSuspectsKuberowUI(t *testing.T) {
	snapshot := filepath.Join(t.TempDir(), "backup.db")
	if err := storeWith(t, "kubectl apply").Backup(t.Context(), snapshot); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	b := open(t, serveFile(ctx, t, snapshot), "net::ERR_")
	b.expectStatus("Latest", "")
	stop()
	b.expectStatus("Latest", "kuberow ui may have stopped")
}

func TestOnlyARunningClusterIsLive(t *testing.T) {
	config := cluster.DefaultConfig()
	config.DataDir = t.TempDir()
	config.SecurePort = 0
	config.ContainerRuntime = "simulated"
	config.Logger = slog.New(slog.DiscardHandler)
	start := func() *cluster.Cluster {
		running, err := cluster.Start(t.Context(), config)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = running.Stop() })
		return running
	}
	running := start()
	link := serveFile(t.Context(), t, filepath.Join(config.DataDir, "cluster.db"))
	b := open(t, link)
	b.expectStatus("Live", "")

	resume := imitateSuspension(t, running.Kubeconfig())
	b.expectStatus("Latest", "The server is not responding")
	resume()
	b.expectStatus("Live", "")

	if err := running.Stop(); err != nil {
		t.Fatal(err)
	}
	b.expectStatus("Latest", "The cluster is not running")
	b.do(chromedp.Reload())
	b.expectStatus("Latest", "The cluster is not running")
	running = start()
	b.expectStatus("Live", "")

	snapshot := filepath.Join(t.TempDir(), "backup.db")
	if err := running.Store().Backup(t.Context(), snapshot); err != nil {
		t.Fatal(err)
	}
	link = serveFile(t.Context(), t, snapshot)
	b.do(chromedp.Navigate(link))
	b.expectStatus("Latest", "")
}

// The page of a cluster in the same process can outlive it.
func TestFeedReportsTheServer(t *testing.T) {
	s := serve(t)
	copied := webui.New(t.Context(), webui.Config{Store: s.running.Store(), Copy: true})
	next, end := (&served{t: t, url: listenWhenRead(t, copied.Handler())}).events(0)
	if server := next().Server; server != "" {
		t.Errorf("the server of a copy is %q", server)
	}
	end()

	next, end = s.events(0)
	defer end()
	if server := next().Server; server != "running" {
		t.Errorf("the server is %q", server)
	}
	if err := s.running.Stop(); err != nil {
		t.Fatal(err)
	}
	server := next().Server
	for server == "running" || server == "unknown" { // closing the store can interrupt a read
		server = next().Server
	}
	if server != "stopped" {
		t.Errorf("after it stopped, the server is %q", server)
	}
}
