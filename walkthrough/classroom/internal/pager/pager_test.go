package pager

import (
	"strings"
	"testing"

	"kuberow/internal/base/screen"
)

func TestEveryPageFits(t *testing.T) {
	on := screen.Screen{Width: 80, Height: 24}
	section := "Heading\n\n" + strings.Repeat("x", 200) + ".\n\nType this:\n\nkubectl get.\n\n"
	text := strings.Repeat(section, 5) + strings.Repeat("a long list\n", 50)
	for used := range 30 {
		pages := strings.Split(Break(text, on, used), pageBreak)
		if strings.Join(pages, "") != text {
			t.Fatalf("%d rows used: the text changed", used)
		}
		if rows := Rows(pages[0], on); rows > 0 && used+rows >= on.Height {
			t.Errorf("%d rows used: the first page has %d more", used, rows)
		}
		for _, page := range pages {
			if Rows(page, on) >= on.Height || strings.HasSuffix(page, ":\n\n") || strings.HasSuffix(page, "Heading\n\n") {
				t.Errorf("%d rows used: bad page:\n%s", used, page)
			}
		}
	}
	if Break(text, screen.Screen{}, 0) != text {
		t.Error("text for a pipe has page breaks")
	}
}
