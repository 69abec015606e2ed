package auth

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"strings"

	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/token/tokenfile"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/klog/v2"

	"kuberow/internal/base/textfile"
)

// ReadTokenFile reads --token-auth-file, which has one token,user,uid,"group,group" per line. The groups are optional.
// Upstream's parser accepts only a path, and would take a byte order mark for part of the first token.
func ReadTokenFile(path string) (authenticator.Token, error) {
	text, err := textfile.Read(path)
	if err != nil {
		return nil, fmt.Errorf("read --token-auth-file: %w", err)
	}
	return ParseTokenFile(path, text)
}

// ParseTokenFile is ReadTokenFile for the text of a file. The path appears in errors.
func ParseTokenFile(path string, text []byte) (authenticator.Token, error) {
	records := csv.NewReader(bytes.NewReader(textfile.TrimLines(text)))
	records.FieldsPerRecord = -1
	users := map[string]*user.DefaultInfo{}
	for {
		fields, err := records.Read()
		if errors.Is(err, io.EOF) {
			return tokenfile.New(users), nil
		}
		if err != nil {
			return nil, fmt.Errorf("read --token-auth-file: %s: %w", path, err)
		}
		line, _ := records.FieldPos(0)
		token := fields[0]
		switch {
		case len(fields) < 3:
			return nil, fmt.Errorf("read --token-auth-file: %s: line %d: expected at least 3 comma-separated "+
				"columns (token, user name, user UID), found %d", path, line, len(fields))
		case token == "":
			klog.Warningf("%s: line %d: ignoring an empty token", path, line)
			continue
		case users[token] != nil:
			klog.Warningf("%s: line %d: duplicate token replaces the earlier entry", path, line)
		}
		users[token] = &user.DefaultInfo{Name: fields[1], UID: fields[2]}
		if len(fields) > 3 {
			users[token].Groups = strings.Split(fields[3], ",")
		}
	}
}
