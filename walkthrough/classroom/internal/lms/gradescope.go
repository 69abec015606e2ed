package lms

import (
	"cmp"

	yamlv3 "go.yaml.in/yaml/v3"
)

// Gradescope's export has a folder for each submission, and a file that says whose it is.
const (
	GradescopeMetadata     = "submission_metadata.yml"
	GradescopeFolderPrefix = "submission_"
)

// A Submitter is a student in Gradescope's export.
type Submitter struct {
	Student  string
	Uploader Uploader
}

// GradescopeSubmitters reads [GradescopeMetadata], and returns the students of each folder. A group has several.
func GradescopeSubmitters(metadata []byte) (map[string][]Submitter, error) {
	var folders map[string]struct {
		Submitters []struct {
			Name   string `yaml:":name"`
			Number string `yaml:":sid"`
			Email  string `yaml:":email"`
		} `yaml:":submitters"`
	}
	if err := yamlv3.Unmarshal(metadata, &folders); err != nil {
		return nil, err
	}
	submitters := map[string][]Submitter{}
	for folder, entry := range folders {
		for _, s := range entry.Submitters {
			submitters[folder] = append(submitters[folder], Submitter{
				Student:  cmp.Or(s.Name, s.Email, s.Number, folder),
				Uploader: Uploader{System: gradescope, Name: s.Email, ID: cmp.Or(s.Number, s.Email, folder)},
			})
		}
	}
	return submitters, nil
}
