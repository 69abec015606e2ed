package runner

import (
	"bytes"
	"slices"
	"strings"

	"golang.org/x/net/html"
)

var linkAttributes = []string{"href", "src", "action", "formaction", "poster"}

// relativeLinks makes addresses such as /style.css start at root, because the hub serves a page under a prefix.
// Everything else is copied byte for byte.
func relativeLinks(page []byte, root string) []byte {
	var out bytes.Buffer
	tokens := html.NewTokenizer(bytes.NewReader(page))
	for tokens.Next() != html.ErrorToken {
		text := string(tokens.Raw())
		token := tokens.Token()
		for i, a := range token.Attr {
			fromRoot := strings.HasPrefix(a.Val, "/") && !strings.HasPrefix(a.Val, "//")
			if fromRoot && slices.Contains(linkAttributes, a.Key) {
				token.Attr[i].Val = root + a.Val[1:]
				text = token.String()
			}
		}
		out.WriteString(text)
	}
	out.Write(tokens.Raw()) // an unfinished tag
	return out.Bytes()
}
