package lab

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"github.com/jmoiron/sqlx"

	"k8s.io/apimachinery/pkg/util/validation"

	"kuberow/internal/base/archive"
	"kuberow/internal/base/version"
	"kuberow/server"
	"kuberow/walkthrough/classroom/internal/manifests"
	"kuberow/walkthrough/classroom/manifestgrade"
	"kuberow/walkthrough/classroom/play"
)

// A lab with "manifests: true" is answered with files. Its setup runs once, here. Each submission then goes to a
// worker (workers.go), in which package manifestgrade applies it to a copy of that cluster.

// ManifestTimeout is the default time limit for one student's manifests.
const ManifestTimeout = 2 * time.Minute

// ErrManifests is returned for an attempt to start or host a lab that is answered with manifests.
var ErrManifests = errors.New("this lab is answered with manifests, and has no cluster to work in; " +
	"use kuberow lab check LAB FOLDER, or kuberow lab grade LAB FOLDER")

var errNotManifests = errors.New("this lab is not answered with a folder: its lab.yaml lacks \"manifests: true\"")

// checkManifestSettings rejects the settings that would have no effect.
func (l *Lab) checkManifestSettings() error {
	switch {
	case !l.Manifests && (l.Steps != nil || l.Folder != "" || l.Namespace != ""):
		return errors.New("steps, folder and namespace require \"manifests: true\"")
	case !l.Manifests && (l.Parts != nil || l.Chart != "" || l.Release != ""):
		return errors.New("parts, chart and release require \"manifests: true\"")
	case !l.Manifests:
		return nil
	case l.Parts != nil && (l.Chart != "" || l.files["grade.sql"] != nil || l.files["check.sql"] != nil):
		return errors.New("a lab with parts has several clusters, so it cannot have a query, and a chart belongs in a part")
	case l.hasChart() != (l.Release != ""):
		return errors.New("chart and release require each other; release is the name that helm install would get")
	case l.hasChart() && (len(l.Release) > 53 || validation.IsDNS1123Subdomain(l.Release) != nil):
		return errors.New("release must have at most 53 lowercase letters, digits, hyphens and dots")
	case l.Chart != "" && manifests.CheckPattern(l.Chart) != nil:
		return fmt.Errorf("chart: %w", manifests.CheckPattern(l.Chart))
	case l.Members > 1 || l.SystemPods || l.PracticeMinutes > 0 || l.PodSimulation == server.SimulateReady:
		return errors.New("manifests cannot be combined with members, systemPods, practiceMinutes or " +
			"\"podSimulation: ready\"")
	case len(l.wordLists()) > 0:
		return errors.New("with manifests, each entry of names must be a query, because all students get the same task")
	}
	return errors.Join(manifestgrade.CheckSteps(l.Steps), manifestgrade.CheckParts(l.Parts))
}

func (l *Lab) hasChart() bool {
	return l.Chart != "" || slices.ContainsFunc(l.Parts, func(p manifestgrade.Part) bool { return p.Chart != "" })
}

// GradeOne is Grade for a path that is known to hold one student's work, whatever its folders look like.
// The result is meant for that student, so it also records which criteria the students' check omits.
func (l *Lab) GradeOne(ctx context.Context, path string, g Grading) (*Class, error) {
	class, err := l.gradeOne(ctx, path, g, false)
	if err != nil {
		return nil, err
	}
	for _, c := range l.criteria {
		if c.Hidden {
			class.hidden = append(class.hidden, c.Name)
		}
	}
	if !l.OffersCheck() || !l.gradesMoreThanCheck() || len(class.Handins) != 1 {
		return class, nil
	}
	checked, err := l.checker().gradeOne(ctx, path, Grading{Timeout: g.Timeout}, false)
	if err != nil {
		return nil, err
	}
	class.hideAllBut(&checked.Handins[0])
	return class, nil
}

func (l *Lab) gradeOne(ctx context.Context, path string, g Grading, own bool) (*Class, error) {
	if !l.Manifests {
		return l.gradeClass(ctx, path, g)
	}
	if _, err := os.Stat(archive.ExistingPart(path)); err != nil {
		return nil, err
	}
	tasks := []manifestgrade.Task{{Submission: manifests.One(path), Own: own}}
	return l.gradeTasks(ctx, tasks, g)
}

// CheckFolder grades a student's own manifests with the check that the lab offers, or else as the teacher does.
func (l *Lab) CheckFolder(ctx context.Context, path string) (*Handin, error) {
	switch {
	case !l.Manifests:
		return nil, errNotManifests
	case l.OffersCheck():
		l = l.checker()
	case !l.CanGrade():
		return nil, errors.New("this lab offers no check; compare your work with its task.md")
	}
	class, err := l.gradeOne(ctx, path, Grading{Timeout: ManifestTimeout}, true)
	if err != nil {
		return nil, err
	}
	if l.checking {
		class.Handins[0].hiddenPoints = l.HiddenPoints
	}
	return &class.Handins[0], nil
}

func (l *Lab) gradeManifests(ctx context.Context, path string, g Grading) (*Class, error) {
	roster := manifests.Roster{IsClass: g.Students == Many}
	if g.Gradebook != nil { // its names identify a folder as a class
		roster.Gradebook = g.Gradebook.book
	}
	found, others, err := roster.Find(ctx, path, "")
	if err != nil {
		return nil, fmt.Errorf("find submissions: %w", err)
	}
	if g.Students == One {
		found = []manifests.Submission{manifests.One(path)}
		others = nil
	}
	tasks := make([]manifestgrade.Task, len(found))
	for i, s := range found {
		tasks[i].Submission = s
	}
	class, err := l.gradeTasks(ctx, tasks, g)
	if err != nil {
		return nil, err
	}
	for _, s := range found {
		for _, file := range s.Earlier {
			class.Skipped = append(class.Skipped, Skipped{File: file, Reason: laterAttempt})
		}
	}
	for _, file := range others {
		class.Skipped = append(class.Skipped, Skipped{File: file, Reason: "not a student's folder, archive or upload"})
	}
	// Names cannot tell one student's parts from a class. A roster, an account, a clone or a complete answer can.
	isStudent := func(h Handin) bool { return h.Passed() || h.Uploader.ID != "" || exists(filepath.Join(h.File, ".git")) }
	isKnown := len(found) < 2 || roster.Matches(found...) > 1 || slices.ContainsFunc(class.Handins, isStudent)
	if !isKnown && g.Students == Unstated {
		return nil, fmt.Errorf("the %d folders in %s may be one student's work or a class; "+
			"add --students=one or --students=many", len(found), path)
	}
	return class, nil
}

func (l *Lab) gradeTasks(ctx context.Context, tasks []manifestgrade.Task, g Grading) (*Class, error) {
	dir, err := os.MkdirTemp("", "kuberow-lab-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	class := &Class{Lab: l.Name, Handins: make([]Handin, len(tasks))}
	keys := make([]string, len(tasks))
	for i, t := range tasks {
		class.Handins[i] = Handin{Student: t.Submission.Student, File: t.Submission.Source(), Uploader: t.Submission.Uploader}
	}
	if err := g.Decisions.checkDays(class, g.LatePenalty); err != nil {
		return nil, err
	}
	abreast(len(tasks), func(i int) {
		keys[i] = l.prepare(ctx, &tasks[i].Submission, &class.Handins[i], filepath.Join(dir, fmt.Sprint(i)), g)
	})
	if err := l.checkDecisions(class, g.Decisions); err != nil {
		return nil, err
	}
	verdicts, err := l.runManifestTasks(ctx, tasks, keys, g)
	if err != nil {
		return nil, err
	}
	class.doubtedImages = doubtedImages(verdicts)
	grader := fmt.Sprintf("kuberow %s, lab digest %s", version.String(), l.Digest())
	for i, v := range verdicts {
		h := &class.Handins[i]
		h.Results = v.Handin.Results
		h.Refused = v.Handin.Refused
		h.Findings = v.Handin.Findings
		h.Notes = append(h.Notes, v.Handin.Notes...)
		h.Grader = grader
	}
	class.agree()
	class.annotate(false)
	return class, l.learnPublicRows(class, g, func(file string) ([]verdict, error) {
		i := slices.IndexFunc(class.Handins, func(h Handin) bool { return h.File == file })
		return l.checker().runManifestTasks(ctx, tasks[i:i+1], keys[i:i+1], Grading{Timeout: g.Timeout, Cache: g.Cache})
	})
}

// prepare replaces a repository with a copy of the commit that counts, in dir, and identifies the files.
// It returns their key in the cache, or "".
func (l *Lab) prepare(ctx context.Context, s *manifests.Submission, h *Handin, dir string, g Grading) string {
	if !g.Deadline.IsZero() && s.Refused == "" {
		commit, err := s.CopyCommit(g.Deadline.Add(time.Duration(g.Decisions.daysLate(h)*float64(24*time.Hour))), dir)
		if err != nil {
			s.Refused = said(err.Error())
			return ""
		}
		s.Paths = [][]byte{[]byte(filepath.ToSlash(dir))}
		h.Commit = fmt.Sprintf("%.12s of %s", commit.Hash, commit.Time.Format("2006-01-02 15:04 -0700"))
		if commit.Superseded {
			h.Notes = append(h.Notes, "commits after the deadline were not graded")
		}
	}
	if g.Decisions == nil && g.Cache == nil {
		return ""
	}
	digests, err := s.Digest(ctx, l.Folder, "")
	if err != nil {
		h.unreadable = said(err.Error())
		return ""
	}
	h.digest = digests.Work
	return fmt.Sprintf("%q %v %s", s.Student, s.Uploader, digests.All)
}

// runManifestTasks takes a key for each task whose result may be kept, or nil.
func (l *Lab) runManifestTasks(
	ctx context.Context, tasks []manifestgrade.Task, keys []string, g Grading,
) ([]verdict, error) {
	if err := l.requireGrader(); err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "kuberow-lab-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	var helm manifests.Helm
	if l.hasChart() {
		if helm, err = manifests.FindHelm(ctx, dir); err != nil {
			return nil, err
		}
	}
	var notSetUp error
	setUp := sync.OnceValue(func() (start string) {
		start, notSetUp = l.setUpOnce(ctx, filepath.Join(dir, "setup"))
		return start
	})
	var pool workerPool
	defer pool.close()
	results := g.Cache.forLab(l, g.Timeout, helm)
	verdicts, err := judgeAll(ctx, len(tasks), g.Progress, func(i int) verdict {
		t := tasks[i]
		if t.Submission.Refused != "" {
			return verdict{Handin: Handin{Student: t.Submission.Student, Refused: t.Submission.Refused}}
		}
		var key string
		if keys != nil {
			key = keys[i]
		}
		v := results.get(key, func() verdict {
			t.Start = setUp()
			if notSetUp != nil {
				return verdict{}
			}
			t.Helm = helm
			t.Dir = filepath.Join(dir, fmt.Sprint(i))
			defer func() { _ = os.RemoveAll(t.Dir) }()
			return pool.judge(ctx, g.Timeout, &task{Lab: l.Name, Files: l.files, Checking: l.checking, Manifests: &t})
		})
		v.Handin.Student = t.Submission.Student
		return v
	})
	if notSetUp != nil {
		return nil, fmt.Errorf("set up lab %s: %w", l.Name, notSetUp)
	}
	return verdicts, err
}

// setUpOnce runs the lab's setup, and returns the path of the resulting database.
func (l *Lab) setUpOnce(ctx context.Context, dir string) (string, error) {
	restricted := *l
	restricted.restricted = true
	return l.forManifests().SetUp(ctx, dir, func(d *play.Desk) error {
		return restricted.attempt("", d.Databases()...).setUp(ctx, d, typeWithoutWaiting)
	})
}

func typeWithoutWaiting(ctx context.Context, d *play.Desk, line string) error {
	words, err := play.Words(line)
	if err != nil {
		return err
	}
	return typeLine(ctx, d, manifestgrade.WithoutWaiting(words))
}

// forManifests describes the lab to package manifestgrade. Such a lab has no word lists, so no result has a Title.
func (l *Lab) forManifests() *manifestgrade.Lab {
	starters := l.starterFiles()
	parsing := manifests.Options{Folder: l.Folder, Namespace: l.Namespace, Chart: l.Chart}
	for _, name := range starters {
		parsing.Starters = append(parsing.Starters, l.files[name])
	}
	described := &manifestgrade.Lab{
		Name: l.Name, Parsing: parsing, Images: l.Images, Names: l.Names, Steps: l.Steps, Criteria: l.automaticCriteria(),
		Nodes: l.Nodes, Parts: l.Parts, Release: l.Release,
		Query:     string(l.files["grade.sql"]),
		WithFiles: func(d *play.Desk, do func() error) error { return l.attempt("").within(d, starters, do) },
	}
	if l.files["grade.sql"] != nil {
		described.RunQuery = l.runManifestQuery
	}
	return described
}

func (l *Lab) runManifestQuery(ctx context.Context, db *sqlx.DB) (results []manifestgrade.Result, err error) {
	rows, err := l.attempt("").withQuery(ctx, db, nil)
	for _, r := range rows {
		results = append(results, manifestgrade.Result{
			Criterion: r.Criterion, Points: r.worth(), Passed: r.Passed, Seen: r.Seen, Hint: r.Hint,
		})
	}
	return results, err
}

// judgeManifests is a worker's task for one student. It writes a first verdict as soon as the points are final.
func (l *Lab) judgeManifests(ctx context.Context, t *manifestgrade.Task, v *verdict) error {
	// A deterministic cluster does one thing at a time, so more threads would only pass its goroutines around.
	runtime.GOMAXPROCS(1)
	// The heap is small, so the process collects garbage rarely, until it nears its memory limit.
	debug.SetGCPercent(400)
	debug.SetMemoryLimit(maxMemory * 3 / 4)
	report, err := t.Grade(ctx, l.forManifests(), func(early manifestgrade.Report) error {
		v.setReport(early)
		v.Handin.Results = l.attempt("").withManual(v.Handin.Results)
		return json.NewEncoder(v.out).Encode(v)
	})
	v.setReport(report)
	if err == nil {
		v.Handin.Results = l.attempt("").withManual(v.Handin.Results)
	}
	return err
}

func (v *verdict) setReport(report manifestgrade.Report) {
	v.Handin = Handin{Findings: report.Findings, Notes: report.Notes}
	for _, r := range report.Results {
		result := Result{
			Criterion: r.Criterion, Passed: r.Passed, Seen: r.Seen, Details: r.Details, Hint: r.Hint, Review: r.Review,
			Remedy: r.Remedy,
		}
		result.setWorth(r.Points)
		v.Handin.Results = append(v.Handin.Results, result)
	}
	v.Steps = report.Steps
	v.Incomplete = report.Incomplete
	v.OtherPorts = report.OtherPorts
	v.setDoubt(report.Doubt)
}

// InspectManifests is [Inspect] for the cluster in which a student's manifests are graded.
// An empty part is the lab's first.
func (l *Lab) InspectManifests(ctx context.Context, from, part string, use func(*play.Desk, string) error) error {
	if !l.Manifests {
		return errNotManifests
	}
	if !l.CanGrade() {
		l = l.checker()
	}
	return inspect(ctx, use, func(data string) (string, error) {
		s, err := manifests.Containing(ctx, from, "")
		if err != nil {
			return "", err
		}
		task := manifestgrade.Task{Submission: s, Part: part, Keep: filepath.Join(data, "cluster.db")}
		verdicts, err := l.runManifestTasks(ctx, []manifestgrade.Task{task}, nil, Grading{Timeout: ManifestTimeout})
		if err != nil {
			return "", err
		}
		if reason := verdicts[0].Handin.Refused; reason != "" {
			return "", fmt.Errorf("open %s: %s", from, plain(reason, 0))
		}
		return fmt.Sprintf("%s, with the manifests of %s and after the lab's steps.", l.Name, plain(s.Student, 64)), nil
	})
}
