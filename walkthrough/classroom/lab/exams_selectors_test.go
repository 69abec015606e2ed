package lab

import "testing"

// Each selector matches only the intended one of the namespaces that exist.
func TestExamsJudgeNamespaceSelectorsByFutureNamespaces(t *testing.T) {
	tasks := map[string]struct {
		number, file, namespace string
		red                     []string
	}{
		"ckad": {"16", "cache.yaml", "yew-ops", []string{"16a. Incoming connections"}},
		"cka":  {"14", "report.yaml", "spruce-data", []string{"14a. Inside the cluster", "14b. Outside the cluster"}},
	}
	forEachExam(t, func(t *testing.T, l *Lab) {
		task := tasks[l.Name]
		s := sitExam(t, l, "ada")
		const name = "key: kubernetes.io/metadata.name, operator: "
		var others string
		must(t, s.desk.Database().GetContext(t.Context(), &others,
			`SELECT group_concat(name) FROM namespaces WHERE name <> ?`, s.names.Replace(task.namespace)))
		must(t, typeLine(t.Context(), s.desk, s.names.Replace("kubectl label namespace "+task.namespace+" team=ops")))
		previous := s.names.Replace("matchLabels: {kubernetes.io/metadata.name: " + task.namespace + "}")
		own := s.names.Replace(task.namespace)
		for _, c := range []struct {
			terms string
			red   []string
		}{
			{"{" + name + "NotIn, values: [" + others + "]}", task.red},
			{"{" + name + "Exists}, {" + name + "NotIn, values: [" + others + "]}", task.red},
			{"{" + name + "In, values: [" + own + ", later]}", task.red},
			{"{" + name + "In, values: [" + own + "]}", nil},
			{"{key: team, operator: In, values: [ops]}, {" + name + "NotIn, values: [default]}", nil},
		} {
			selector := "matchExpressions: [" + c.terms + "]"
			t.Log(selector)
			must(t, typeLine(t.Context(), s.desk, "edit "+task.file+" '"+previous+"' '"+selector+"'"))
			previous = selector
			s.answered = nil
			s.answer(taskAnswer{task.number, []string{"kubectl apply -f " + task.file}, c.red})
			s.verify()
		}
	})
}
