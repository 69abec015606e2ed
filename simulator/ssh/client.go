package ssh

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"kuberow/internal/model/nodeos"
)

// Run runs a session on a node of a server, and returns its exit status.
func Run(ctx context.Context, config *rest.Config, node string, s nodeos.Session) (int, error) {
	conn, err := dial(ctx, config, url.Values{
		"node": {node}, "command": {s.Command}, "width": {strconv.Itoa(s.Width)},
		kuberow: {strconv.FormatBool(s.Kuberow != nil)},
	})
	if err != nil {
		return 0, err
	}
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	out := &sender{conn: conn}
	go func() { // a failed write also fails the read below
		if s.Stdin != nil {
			_, _ = io.Copy(stream{out, stdin}, s.Stdin)
		}
		_ = out.send(frame{Type: endOfInput})
	}()
	for frames := json.NewDecoder(conn); err == nil; {
		var f frame
		if frames.Decode(&f) != nil {
			return 0, fmt.Errorf("the connection to %s was closed", node)
		}
		switch f.Type {
		case stdout:
			_, err = s.Stdout.Write(f.Data)
		case stderr:
			_, err = s.Stderr.Write(f.Data)
		case edit:
			data, failure := s.Edit(ctx, f.Name, f.Data)
			err = out.send(frame{Type: edit, Data: data}.with(failure))
		case missing:
			if s.Missing != nil {
				s.Missing(f.Name)
			}
		case kuberow:
			output, status := s.Kuberow(ctx, f.Args)
			err = out.send(frame{Type: kuberow, ID: f.ID, Data: output, Status: status})
		case exit:
			return f.Status, f.err()
		}
	}
	return 0, err
}

func dial(ctx context.Context, config *rest.Config, query url.Values) (io.ReadWriteCloser, error) {
	config = rest.CopyConfig(config)
	config.NextProtos = []string{"http/1.1"} // HTTP/2 has no upgrades
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		return nil, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, config.Host+nodeos.ShellPath+"?"+query.Encode(), nil)
	if err != nil {
		return nil, err
	}
	req.Header = http.Header{"Connection": {"Upgrade"}, "Upgrade": {protocol}}
	resp, err := client.Do(req)
	if err != nil {
		return nil, err
	}
	if conn, ok := resp.Body.(io.ReadWriteCloser); ok && resp.StatusCode == http.StatusSwitchingProtocols {
		return conn, nil
	}
	defer func() { _ = resp.Body.Close() }()
	status := metav1.Status{Message: "the server responded " + resp.Status}
	_ = json.NewDecoder(resp.Body).Decode(&status) // otherwise the default applies
	return nil, errors.New(status.Message)
}
