package cli

import (
	"fmt"
	"io"
	"slices"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/inspect/ripple"
)

// printRefusals prints a paragraph for each refused write, or for the first few if limit is not 0.
func printRefusals(out io.Writer, refusals []ripple.Refusal, limit int) error {
	var paragraphs []string
	for i := range refusals {
		if i == limit && limit > 0 {
			paragraphs = append(paragraphs, fmt.Sprintf("The view open_refusals has %d more.", len(refusals)-i))
			break
		}
		paragraphs = append(paragraphs, refusals[i].Sentence())
	}
	for _, text := range slices.Compact(paragraphs) { // two commands can meet one refusal
		if _, err := fmt.Fprintf(out, "\n%s\n", screen.Wrap(text, "", screen.Of(out).Width)); err != nil {
			return err
		}
	}
	return nil
}
