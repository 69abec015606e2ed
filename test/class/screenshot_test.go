//go:build linux && class

package class

import (
	"flag"
	"os"
	"path/filepath"
	"time"

	"github.com/chromedp/chromedp"
)

var screenshots = flag.String("screenshots", "", "directory in which to save a picture of each page")

func (b *tab) shoot(name string) {
	b.t.Helper()
	if *screenshots != "" {
		b.do(chromedp.Sleep(3 * time.Second)) // for the ripple's animation
		picture, err := chromedp.Run(b.ctx, chromedp.CaptureScreenshot())
		check(b.t, err)
		check(b.t, os.WriteFile(filepath.Join(*screenshots, name+".png"), picture, 0o644))
	}
}
