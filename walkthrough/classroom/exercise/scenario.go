package exercise

import (
	"context"
	"fmt"

	"kuberow/internal/base/archive"
	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/scenario"
	"kuberow/walkthrough/classroom/scenario/format"
)

const scenarioKind Kind = "scenario"

// No scenario is built in.
var scenarios = kind{name: scenarioKind, marker: format.IndexFile, load: loadScenario}

func loadScenario(ctx context.Context, from string) (Exercise, error) {
	source, err := format.Open(ctx, from)
	if err != nil {
		return nil, err
	}
	if !source.IsScenario() {
		return nil, fmt.Errorf("%s is a course; choose the folder of one scenario in it", archive.Redact(from))
	}
	s, err := source.Scenario(source.Dir)
	if err != nil {
		return nil, err
	}
	return scenarioExercise{s}, nil
}

type scenarioExercise struct{ scenario *format.Scenario }

func (e scenarioExercise) Name() Name { return Name{scenarioKind, e.scenario.Name} }

func (e scenarioExercise) Title() string { return "Scenario: " + e.scenario.Title }

func (e scenarioExercise) Run(ctx context.Context, _ string) error {
	return scenario.Run(ctx, e.scenario, scenario.Options{})
}

func (e scenarioExercise) Grader() (*lab.Lab, error) {
	return lab.FromRubric(scenario.Rubric(e.scenario)), nil
}

// Handout omits nothing, because the checks run in the student's cluster.
func (e scenarioExercise) Handout(source []byte) ([]byte, error) { return source, nil }

func (e scenarioExercise) Edition() Edition {
	return Edition{Text: e.scenario.Checksum(), Identity: e.scenario.Identity()}
}

func (e scenarioExercise) Traits() Traits { return Traits{} }
