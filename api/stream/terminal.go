package stream

import (
	"context"
	"time"

	"k8s.io/cri-streaming/pkg/streaming/remotecommand"
)

// sizeTimeout bounds the wait for a terminal's first size, which a client need not send.
const sizeTimeout = 250 * time.Millisecond

// terminalSizes forwards the sizes of a client's terminal; resize is nil if the client has none.
//
// Call awaitFirst before closing the streams. A simulated command can exit before kubectl has sent the first size,
// and kubectl prints an error if it finds the stream closed.
func terminalSizes(
	ctx context.Context, resize <-chan remotecommand.TerminalSize,
) (sizes <-chan TerminalSize, awaitFirst func()) {
	if resize == nil {
		return nil, func() {}
	}
	waiting, stopWaiting := context.WithTimeout(ctx, sizeTimeout)
	forwarded := make(chan TerminalSize)
	go func() {
		defer close(forwarded)
		defer stopWaiting()
		for size := range resize {
			stopWaiting()
			select {
			case forwarded <- TerminalSize{Width: size.Width, Height: size.Height}:
			case <-ctx.Done():
				return
			}
		}
	}()
	return forwarded, func() { <-waiting.Done() }
}
