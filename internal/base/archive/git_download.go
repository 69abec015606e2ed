package archive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"sync/atomic"
	"time"

	"github.com/go-git/go-git/v5/plumbing/protocol/packp"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp/capability"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp/sideband"
	"github.com/go-git/go-git/v5/plumbing/transport"

	"kuberow/internal/base/screen"
)

const (
	maxSilence       = 30 * time.Second
	maxDownloadTime  = 10 * time.Minute
	progressInterval = 3 * time.Second

	maxReferenceBytes = 32 << 20 // for all that precedes the packfile
	maxErrorLength    = 300
)

var (
	errSilent     = fmt.Errorf("the server sent nothing for %v", maxSilence)
	errSlow       = fmt.Errorf("the download took more than %v; open a local clone instead", maxDownloadTime)
	errReferences = fmt.Errorf("the limit for the list of branches and tags is %d MB", maxReferenceBytes>>20)
)

// transfer is one download.
type transfer struct {
	from     string
	stop     context.CancelCauseFunc // go-git does not wrap errors, so the reason travels in the context
	received atomic.Int64            // bytes
	inPack   atomic.Bool
}

// download reads the newest commit of a repository as a collection. It prints its progress to standard error.
func download(ctx context.Context, from string) (*Folder, error) {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	t := &transfer{from: from, stop: stop}
	result := make(chan *Folder, 1)
	go func() { // go-git ignores the context while it connects to an SSH or Git server
		folder, err := t.fetch(ctx)
		if err != nil {
			stop(shortened(err))
			return
		}
		result <- folder
	}()
	return t.await(ctx, result, os.Stderr)
}

// shortened bounds an error that may quote the server.
func shortened(err error) error {
	if len(err.Error()) <= maxErrorLength {
		return err
	}
	return errors.New(screen.Cut(err.Error(), maxErrorLength))
}

// await enforces the time limits.
func (t *transfer) await(ctx context.Context, result <-chan *Folder, progress io.Writer) (*Folder, error) {
	start := time.Now()
	lastData := start
	var seen int64
	for ticks := time.Tick(progressInterval); ; {
		select {
		case folder := <-result:
			return folder, nil
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-ticks:
		}
		if received := t.received.Load(); received > seen {
			seen = received
			lastData = time.Now()
		}
		switch {
		case time.Since(lastData) >= maxSilence:
			return nil, errSilent
		case time.Since(start) >= maxDownloadTime:
			return nil, errSlow
		}
		_, _ = fmt.Fprintf(progress, "Downloading %s: %d KB so far\n", screen.Plain(Redact(t.from)), seen>>10)
	}
}

// metered counts what the server sends, and stops the transfer at the limit.
func (t *transfer) metered(in io.Reader) io.Reader {
	return readFunc(func(p []byte) (int, error) {
		n, err := in.Read(p)
		switch received := t.received.Add(int64(n)); {
		case received > maxReferenceBytes && !t.inPack.Load():
			err = errReferences
		case received > maxReferenceBytes+maxPackBytes:
			err = ErrCollectionTooLarge
		default:
			return n, err
		}
		t.stop(err)
		return 0, err
	})
}

func (t *transfer) fetch(ctx context.Context) (*Folder, error) {
	session, hangUp, err := t.connect()
	if err != nil {
		return nil, err
	}
	defer hangUp()
	request, err := requestHead(ctx, session)
	if err != nil {
		return nil, err
	}
	response, err := session.UploadPack(ctx, request) // closed by hangUp, or with ctx
	if err != nil {
		return nil, err
	}
	t.inPack.Store(true)
	var packed io.Reader = response
	if request.Capabilities.Supports(capability.Sideband64k) || request.Capabilities.Supports(capability.Sideband) {
		packed = sideband.NewDemuxer(sideband.Sideband64k, response)
	}
	objects, err := unpack(packed)
	if err != nil {
		return nil, err
	}
	return objects.checkOut(request.Wants[0])
}

// requestHead asks for the default branch, without its history.
func requestHead(ctx context.Context, session transport.UploadPackSession) (*packp.UploadPackRequest, error) {
	references, err := session.AdvertisedReferencesContext(ctx)
	if err != nil {
		return nil, err
	}
	if references.Head == nil {
		return nil, errors.New("the repository has no default branch")
	}
	request := packp.NewUploadPackRequestFromCapabilities(references.Capabilities)
	request.Wants = append(request.Wants, *references.Head)
	request.Depth = packp.DepthCommits(1)
	return request, request.Capabilities.Set(capability.Shallow)
}
