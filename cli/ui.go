package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"

	"github.com/spf13/cobra"

	"kuberow/internal/base/screen"
	"kuberow/server/datadir"
	"kuberow/sqlstore"
	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/inspect/webui"
)

const smallestPage = 512 // of a SQLite database, in bytes

type uiOptions struct {
	path      string
	port      int
	noBrowser bool
}

func uiCommand() *cobra.Command {
	var o uiOptions
	c := &cobra.Command{
		Use: "ui [PATH]", Short: "Open the web UI on a cluster, a snapshot or a submission",
		Long: `Serve the web UI on a loopback port until interrupted, and open it in a browser.
It changes nothing, and follows a cluster as its server stops and starts.

PATH is a data directory (also of an import or a kept test database), a
cluster.db, a snapshot or a submission.`,
		Example: "  kuberow ui\n  kuberow ui backup.db\n  kuberow ui ada.handin --no-browser --port 8001",
		Args:    argCount(0, 1, "ui accepts one path; see kuberow ui --help"),
		RunE: func(c *cobra.Command, args []string) error {
			switch {
			case play.InsideHosted(): // the link would lead to the container's own loopback address
				return errors.New("in a class, the web UI is the Ripple tab, to the right of the terminal")
			case o.port < 0 || o.port > 65535:
				return misuse(c, "--port=%d: must be between 0 and 65535", o.port)
			case len(args) == 1 && c.Flags().Changed("data-dir"):
				return misuse(c, "specify either PATH or --data-dir")
			case len(args) == 1:
				o.path = args[0]
			case !c.Flags().Changed("data-dir") && os.Getenv("KUBEROW_DATA_DIR") == "":
				o.path = dirToShow(c.Context(), o.path, c.ErrOrStderr())
			}
			return o.run(c.Context(), c.ErrOrStderr())
		},
	}
	dataDir(c, &o.path)
	c.Flags().IntVar(&o.port, "port", 0, "Loopback port (default: a free one)")
	c.Flags().BoolVar(&o.noBrowser, "no-browser", false, "Only print the link, even on a terminal")
	return c
}

func (o *uiOptions) run(ctx context.Context, log io.Writer) error {
	listener, err := webui.Listen(ctx, "127.0.0.1", o.port, "--port")
	if err != nil {
		return err
	}
	defer func() { _ = listener.Close() }()
	path := o.path
	info, err := os.Stat(path)
	if err == nil && info.IsDir() {
		path = databaseIn(ctx, path)
		info, err = os.Stat(path)
	}
	if errors.Is(err, os.ErrNotExist) {
		err := fmt.Errorf("%s does not exist; start a cluster with kuberow serve, or pass the path of one", path)
		return withOpenLessons(err)
	} else if err != nil {
		return err
	}
	unsupported := fmt.Errorf("%s is not a kuberow database, snapshot or submission", path)
	if info.Size() == 0 {
		return unsupported
	}
	if info.Size()%smallestPage != 0 { // a snapshot's checksum follows the last page, or the file is truncated
		if _, err := sqlstore.ReadSnapshot(ctx, path); sqlstore.CodeOf(err) == sqlstore.CodeCorrupt {
			return err
		}
	}
	link := o.linkPrinter(path, listener.Addr(), log)
	err = webui.ServeFile(ctx, listener, path, link, log)
	if sqlstore.CodeOf(err) != sqlstore.CodeForeign || path != o.path {
		return err
	}
	// The user named a file, and it is not a database.
	err = lab.Inspect(ctx, path, func(d *play.Desk, _ string) error {
		webui.Serve(ctx, listener, webui.Config{Store: d.Cluster().Store(), SQL: d.Database(), Link: link})
		return nil
	})
	if errors.Is(err, lab.ErrNoSubmissions) {
		return unsupported
	} else if err != nil {
		return fmt.Errorf("%s is not a kuberow database or snapshot, and does not open as a submission: %w", path, err)
	}
	return nil
}

// databaseIn accepts a data directory, or the directory that has the default one.
func databaseIn(ctx context.Context, dir string) string {
	own := datadir.DatabaseOf(ctx, dir)
	if _, err := os.Stat(own); err == nil {
		return own
	}
	nested := datadir.DatabaseOf(ctx, filepath.Join(dir, ".kuberow"))
	if _, err := os.Stat(nested); err == nil {
		return nested
	}
	return own
}

// linkPrinter returns a webui.Config.Link that also opens the first link in a browser.
func (o *uiOptions) linkPrinter(path string, address net.Addr, log io.Writer) func(key string) {
	first := true
	return func(key string) {
		url := fmt.Sprintf("http://%s/?key=%s", address, key)
		if !first {
			_, _ = fmt.Fprintf(log, "kuberow: for another browser: %s\n", url)
			return
		}
		first = false
		_, _ = fmt.Fprintf(log, "kuberow: showing %s; press Ctrl-C to stop\nkuberow: the page is at %s\n", path, url)
		if !o.noBrowser && screen.Of(log).Terminal {
			go openBrowser(url, log)
		}
	}
}

// openBrowser does nothing on a machine without a desktop. It may not return until the browser exits.
func openBrowser(url string, log io.Writer) {
	var browser *exec.Cmd
	switch {
	case os.Getenv("BROWSER") != "":
		browser = exec.Command(os.Getenv("BROWSER"), url)
	case runtime.GOOS == "darwin":
		browser = exec.Command("open", url)
	case runtime.GOOS == "windows":
		browser = exec.Command("rundll32", "url.dll,FileProtocolHandler", url)
	case os.Getenv("DISPLAY") != "" || os.Getenv("WAYLAND_DISPLAY") != "":
		browser = exec.Command("xdg-open", url)
	default:
		return
	}
	detach(browser)
	if err := browser.Run(); err != nil {
		_, _ = fmt.Fprintf(log, "kuberow: no browser opened (%v); open the link yourself\n", err)
	}
}
