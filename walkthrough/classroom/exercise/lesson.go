package exercise

import (
	"context"
	"fmt"
	"regexp"
	"strconv"

	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/lesson"
)

const lessonKind Kind = "lesson"

var lessons = kind{
	name:   lessonKind,
	parse:  parseLesson,
	usage:  "a lesson's number",
	open:   openLesson,
	list:   listLessons,
	marker: "lesson.yaml",
	load:   loadLesson,
}

var longLessonName = regexp.MustCompile(`^lesson-([0-9]+)$`)

// parseLesson accepts 19 and lesson-19. The ID has no leading zeros, so that each lesson has one.
func parseLesson(text string) (string, bool) {
	if match := longLessonName.FindStringSubmatch(text); match != nil {
		text = match[1]
	}
	number, err := strconv.Atoi(text)
	if err != nil {
		return "", false
	}
	return strconv.Itoa(number), true
}

func openLesson(_ context.Context, number string) (Exercise, error) {
	l, err := lesson.BuiltIn(number)
	if err != nil {
		return nil, err
	}
	return builtInLesson(l), nil
}

func listLessons(context.Context) ([]Exercise, error) {
	all, err := lesson.All()
	if err != nil {
		return nil, err
	}
	var list []Exercise
	for _, l := range all {
		list = append(list, builtInLesson(l))
	}
	return list, nil
}

func builtInLesson(l *lesson.Lesson) Exercise {
	return lessonExercise{lesson: l, id: strconv.Itoa(l.Number), title: fmt.Sprintf("Lesson %d: %s", l.Number, l.Title)}
}

// loadLesson trusts the lesson, because the grader runs only its queries, and the hub runs it only in containers.
func loadLesson(ctx context.Context, from string) (Exercise, error) {
	l, err := lesson.Load(ctx, from, true)
	if err != nil {
		return nil, err
	}
	return lessonExercise{lesson: l, id: l.Name, title: "Lesson: " + l.Title}, nil
}

type lessonExercise struct {
	lesson      *lesson.Lesson
	id, title   string
	earlierText string
}

func (e lessonExercise) Name() Name { return Name{lessonKind, e.id} }

func (e lessonExercise) Title() string { return e.title }

func (e lessonExercise) Run(ctx context.Context, _ string) error {
	if e.earlierText != "" {
		if err := e.lesson.AdoptAttempts(e.earlierText); err != nil {
			return err
		}
	}
	return lesson.Session{Lessons: []*lesson.Lesson{e.lesson}}.Run(ctx, nil)
}

func (e lessonExercise) Grader() (*lab.Lab, error) {
	rubric := e.lesson.Rubric()
	if e.earlierText != "" {
		rubric.Checksums = append(rubric.Checksums, e.earlierText)
	}
	return lab.FromRubric(rubric), nil
}

// Handout omits nothing, because a lesson shows its own solution.
func (e lessonExercise) Handout(source []byte) ([]byte, error) { return source, nil }

func (e lessonExercise) Edition() Edition {
	return Edition{Text: e.lesson.Checksum(), Identity: e.lesson.Rubric().Version}
}

func (e lessonExercise) Traits() Traits { return Traits{} }

func (e lessonExercise) withEarlierText(text string) Exercise {
	e.earlierText = text
	return e
}
