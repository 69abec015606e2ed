package main

import (
	"bufio"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// TestAnswersAreUpstreams sends the exchanges to the binary that KUBEROW names, and compares each response with the
// digest of upstream's in answers/. Exchanges in answers/known.txt are not compared. Those in answers/retry.txt depend
// on timing and get a second attempt, with no other server running. Any other mismatch fails the test at once.
// The files are spread over several dates of the cluster's clock.
func TestAnswersAreUpstreams(t *testing.T) {
	binary := os.Getenv("KUBEROW")
	if binary == "" {
		t.Skip("KUBEROW names no binary")
	}
	names, err := filepath.Glob("exchanges/*.jsonl")
	if err != nil || len(names) == 0 {
		t.Fatalf("exchanges: %v %v", names, err)
	}
	known, retry := namedExchanges(t, "answers/known.txt"), namedExchanges(t, "answers/retry.txt")
	files := make([]*expected, len(names))
	t.Run("together", func(t *testing.T) {
		for i, name := range names {
			f := readExpected(t, name, known)
			files[i] = f
			t.Run(f.name, func(t *testing.T) {
				t.Parallel() // most of it is waiting
				f.differ = f.compare(startKuberow(t, binary, days()[i%len(days())]+" "+flagsOf(name)))
				for i, x := range f.exchanges {
					isWatch := x.Watch > 0 || strings.Contains(x.Path, "watch=")
					switch got := f.differ[i]; {
					case got == "":
					case retry[f.name+" "+x.ID], isWatch && retry[f.name+" (watches)"]:
						t.Logf("retrying %s: want %s, got %s", x.ID, f.want[i], got)
					default:
						t.Errorf("%s %s: want %s, got %s", x.Method, x.Path, f.want[i], got)
						delete(f.differ, i)
					}
				}
			})
		}
	})
	for i, f := range files {
		if f == nil || len(f.differ) == 0 {
			continue
		}
		t.Run(f.name, func(t *testing.T) {
			again := f.compare(startKuberow(t, binary, days()[i%len(days())]+" "+flagsOf(names[i])))
			for i, x := range f.exchanges {
				if f.differ[i] != "" && again[i] != "" {
					t.Errorf("%s %s: want %s, got %s", x.Method, x.Path, f.want[i], again[i])
				}
			}
		})
	}
}

// expected is a file of exchanges with upstream's answers.
type expected struct {
	name      string
	exchanges []exchange
	want      []string       // "" where they need not agree
	differ    map[int]string // kuberow's answers that do not
}

func readExpected(t *testing.T, file string, known map[string]bool) *expected {
	t.Helper()
	f := &expected{name: strings.TrimSuffix(filepath.Base(file), ".jsonl")}
	var err error
	if f.exchanges, err = readFile(file); err != nil {
		t.Fatal(err)
	}
	f.want = readLinesOf(t, filepath.Join("answers", f.name+".txt"))
	if len(f.want) != len(f.exchanges) {
		t.Fatalf("%s: %d answers to %d exchanges: record them again", f.name, len(f.want), len(f.exchanges))
	}
	for i, x := range f.exchanges {
		if strings.HasPrefix(f.want[i], unstable) || known[f.name+" "+x.ID] {
			f.want[i] = ""
		}
	}
	return f
}

// compare gives the answers of a server that are not upstream's.
func (f *expected) compare(s *server) map[int]string {
	differ := map[int]string{}
	for i, got := range s.answers(f.exchanges) {
		if f.want[i] != "" && got != f.want[i] {
			differ[i] = got
		}
	}
	return differ
}

// days are flags of serve: today, in a year, and the last second of the next 29 February.
func days() []string {
	now := time.Now().UTC()
	leap := time.Date(now.Year(), 2, 29, 23, 59, 59, 0, time.UTC)
	for year := now.Year(); leap.Month() != time.February || leap.Before(now.AddDate(0, 0, 1)); year++ {
		leap = time.Date(year, 2, 29, 23, 59, 59, 0, time.UTC)
	}
	return []string{"", "--clock=" + now.AddDate(1, 0, 0).Format(time.RFC3339), "--clock=" + leap.Format(time.RFC3339)}
}

func startKuberow(t *testing.T, binary string, flags string) *server {
	t.Helper()
	p, err := newPlane()
	if err != nil {
		t.Fatal(err)
	}
	p.more.own = flags
	t.Cleanup(p.remove)
	address, err := p.kuberow(binary, 0, 0, p.tokenFile())
	if err != nil {
		t.Fatal(err)
	}
	return &server{name: "kuberow", url: address, token: "admintoken"}
}

// namedExchanges reads "FILE ID" lines. A line that starts with "#" gives the reason for those that follow.
func namedExchanges(t *testing.T, file string) map[string]bool {
	named := map[string]bool{}
	for _, line := range readLinesOf(t, file) {
		if !strings.HasPrefix(line, "#") {
			named[line] = true
		}
	}
	return named
}

func readLinesOf(t *testing.T, name string) (lines []string) {
	t.Helper()
	f, err := os.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for s := bufio.NewScanner(f); s.Scan(); {
		lines = append(lines, s.Text())
	}
	return lines
}
