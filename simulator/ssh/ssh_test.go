package ssh

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"k8s.io/client-go/rest"

	"kuberow/internal/model/nodeos"
)

func serve(t *testing.T, shell Shell) *rest.Config {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := Serve(w, r, shell); err != nil {
			t.Error(err)
		}
	}))
	t.Cleanup(server.Close)
	return &rest.Config{Host: server.URL}
}

func TestBinaryDataAndStatus(t *testing.T) {
	config := serve(t, func(_ context.Context, s nodeos.Session) (int, error) {
		_, err := io.Copy(s.Stdout, s.Stdin)
		if s.Edit != nil {
			err = errors.New("a session without a terminal may open an editor")
		}
		return 7, err
	})
	var out bytes.Buffer
	data := bytes.Repeat([]byte("\x00\xff\r\n"), 100_000)
	status, err := Run(t.Context(), config, "node-1", nodeos.Session{Stdin: bytes.NewReader(data), Stdout: &out})
	if status != 7 || err != nil || !bytes.Equal(out.Bytes(), data) {
		t.Errorf("got status %d, %d bytes and %v", status, out.Len(), err)
	}
}

func TestEditing(t *testing.T) {
	config := serve(t, func(ctx context.Context, s nodeos.Session) (int, error) {
		edited, _ := s.Edit(ctx, "a", []byte("text"))
		_, _ = s.Stdout.Write(edited)
		_, err := s.Edit(ctx, "b", nil)
		return 0, err
	})
	var out strings.Builder
	edit := func(_ context.Context, name string, data []byte) ([]byte, error) {
		if name == "b" {
			return nil, errors.New("no editor")
		}
		return bytes.ToUpper(data), nil
	}
	_, err := Run(t.Context(), config, "node-1", nodeos.Session{Stdout: &out, Width: 80, Edit: edit})
	if out.String() != "TEXT" || err == nil || err.Error() != "no editor" {
		t.Errorf("got %q and %v", &out, err)
	}
}

func TestDisconnectEndsTheCommand(t *testing.T) {
	ctx, disconnect := context.WithCancel(t.Context())
	ended := make(chan struct{})
	config := serve(t, func(ctx context.Context, s nodeos.Session) (int, error) {
		_, _ = io.Copy(io.Discard, s.Stdin)
		disconnect()
		<-ctx.Done()
		close(ended)
		return 0, nil
	})
	if _, err := Run(ctx, config, "node-1", nodeos.Session{}); err == nil {
		t.Error("no error")
	}
	<-ended
}
