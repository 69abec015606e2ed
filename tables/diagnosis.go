package tables

import "strings"

// isDiagnosis reports whether a table's file has rules of kuberow diagnose, or views that exist to support them.
func (t Table) isDiagnosis() bool {
	isNamedSo := strings.Contains(t.Name, "problem") || t.Name == "object_symptoms" || t.Name == "unhealthy_pods"
	return isNamedSo && !t.IsCustom
}

// DiagnosisViews returns the names of the views in those files.
func DiagnosisViews() (names []string) {
	for _, t := range all() {
		if t.isDiagnosis() {
			for _, v := range t.Views {
				names = append(names, v.Name)
			}
		}
	}
	return names
}
