package lab

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"kuberow/walkthrough/classroom/internal/manifests"
)

// findings returns a line for each finding of the given types.
func (h *Handin) findings(types ...string) (lines []string) {
	for _, f := range h.Findings {
		if slices.Contains(types, f.Type) {
			lines = append(lines, f.String())
		}
	}
	return lines
}

func (h *Handin) allFindings() []string { return h.findings(manifests.Types...) }

// causes are the findings that can explain a failure, and remarks are the others.
func (h *Handin) causes() []string {
	return h.findings(manifests.Rejected, manifests.Conflict, manifests.Failing)
}

func (h *Handin) remarks() []string {
	return h.findings(manifests.Assumed, manifests.NotRun, manifests.Skipped)
}

// gradedBy returns a line that names the build and the lab, if the result has them.
func (h *Handin) gradedBy() []string {
	if h.Grader == "" {
		return nil
	}
	return []string{"Graded by " + h.Grader + "."}
}

// byStudent puts the student's name before each of their lines.
func (c *Class) byStudent(linesOf func(*Handin) []string) (lines []string) {
	for _, h := range c.Handins {
		for _, line := range linesOf(&h) {
			lines = append(lines, h.Student+": "+line)
		}
	}
	return lines
}

// printFindings prints what may have cost points. The rest is in each student's feedback.
func (c *Class) printFindings(out io.Writer) {
	if c.doubtedImages != nil {
		fmt.Fprintf(out, "\ncheck images in lab.yaml: most submissions declare other ports for %s\n",
			plain(strings.Join(c.doubtedImages, ", "), 1000))
	}
	section(out, "manifests that were not applied", c.byStudent(func(h *Handin) []string {
		if h.Results == nil {
			return h.allFindings()
		}
		return h.findings(manifests.Rejected, manifests.Conflict)
	}))
	var images []string
	for _, h := range c.Handins {
		for _, f := range h.Findings {
			if f.Type == manifests.NotRun {
				images = append(images, f.Subject)
			}
		}
	}
	slices.Sort(images)
	section(out, "images that did not run, or only in part", slices.Compact(images))
}

// doubtedImages returns the lab's images for which most of a class declares other ports.
func doubtedImages(verdicts []verdict) (names []string) {
	graded := 0
	counts := map[string]int{}
	for _, v := range verdicts {
		if v.Handin.Results != nil {
			graded++
		}
		for _, name := range v.OtherPorts {
			counts[name]++
		}
	}
	for name, count := range counts {
		if count > max(1, graded/2) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}
