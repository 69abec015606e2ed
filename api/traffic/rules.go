package traffic

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"github.com/jmoiron/sqlx"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/warning"

	"kuberow/sqlstore"
)

// RulesPath serves fault_rule to clients that cannot open the database. Only cluster-admin has this path by default.
//
//	GET    /faults      list the rules
//	POST   /faults      add one
//	DELETE /faults      delete all
//	DELETE /faults/ID   delete one
const RulesPath = "/faults"

// Rule is a row of fault_rule.
type Rule struct {
	ID        int64   `json:"id"`
	User      string  `json:"user"`
	Verb      string  `json:"verb"`
	Resource  string  `json:"resource"`
	Namespace string  `json:"namespace"`
	Name      string  `json:"name"`
	Action    string  `json:"action"`
	Nth       int64   `json:"nth"`
	Times     int64   `json:"times"`
	Seconds   float64 `json:"seconds"`
	Revision  int64   `json:"revision"`
	Matched   int64   `json:"matched"`

	Problem string `json:"problem,omitempty" db:"-"` // why no request can match; only in responses
}

const ruleColumns = `id, user, verb, resource, namespace, name, action, nth, times, seconds, revision, matched`

// NewRule returns a rule with the defaults of fault_rule.
func NewRule(action string) Rule {
	return Rule{
		User: "*", Verb: "*", Resource: "*", Namespace: "*", Name: "*", Action: action, Nth: 1, Times: 1, Seconds: 1,
	}
}

// AddRule inserts a rule, and returns it with its ID.
func AddRule(ctx context.Context, store *sqlstore.Store, r Rule) (added Rule, err error) {
	err = store.Write(ctx, func(db sqlstore.Execer) error {
		return sqlx.GetContext(ctx, db, &added, `INSERT INTO fault_rule (`+ruleColumns+`)
			VALUES (NULL, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, 0) RETURNING `+ruleColumns,
			r.User, r.Verb, r.Resource, r.Namespace, r.Name, r.Action, r.Nth, r.Times, r.Seconds, r.Revision)
	})
	return added, err
}

// DeleteRules deletes the rule with an ID, or all rules if id is empty. It returns what it deleted.
func DeleteRules(ctx context.Context, store *sqlstore.Store, id string) ([]Rule, error) {
	rules := []Rule{}
	err := store.Write(ctx, func(db sqlstore.Execer) error {
		const query = `DELETE FROM fault_rule WHERE ?1 = '' OR id = ?1 RETURNING ` + ruleColumns
		return sqlx.SelectContext(ctx, db, &rules, query, id)
	})
	return rules, err
}

// ServeRules handles RulesPath.
func (m *Monitor) ServeRules(w http.ResponseWriter, req *http.Request) {
	result, err := m.changeRules(w, req)
	if err != nil {
		m.WriteError(w, req, err)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(result) // the client may be gone
}

func (m *Monitor) changeRules(w http.ResponseWriter, req *http.Request) (any, error) {
	ctx := req.Context()
	resource := schema.GroupResource{Resource: "faults"}
	id := strings.Trim(strings.TrimPrefix(req.URL.Path, RulesPath), "/")
	switch {
	case !m.Faults:
		return nil, apierrors.NewBadRequest("fault injection is off; start the server with --fault-injection, " +
			"or set KUBEROW_FAULT_INJECTION=1 under envtest")
	case req.Method == http.MethodGet && id == "":
		return m.rulesWithProblems(ctx)
	case req.Method == http.MethodPost && id == "":
		rule := NewRule("")
		body := json.NewDecoder(http.MaxBytesReader(w, req.Body, 1<<16))
		body.DisallowUnknownFields()
		if err := body.Decode(&rule); err != nil || body.More() {
			text := `expected one rule, such as {"resource": "pods", "action": "fail"}`
			if err != nil {
				text += fmt.Sprintf(": %v", err)
			}
			return nil, apierrors.NewBadRequest(text)
		}
		return m.addValidRule(ctx, rule)
	case req.Method == http.MethodDelete:
		rules, err := DeleteRules(ctx, m.Store, id)
		if err == nil && id != "" && len(rules) == 0 {
			err = apierrors.NewNotFound(resource, id)
		}
		return rules, err
	}
	return nil, apierrors.NewMethodNotSupported(resource, req.Method)
}

func (m *Monitor) rulesWithProblems(ctx context.Context) ([]Rule, error) {
	rules, err := m.listRules(ctx, "true")
	if err != nil {
		return nil, err
	}
	for i, rule := range rules {
		if rule.Matched > 0 {
			continue
		}
		p, err := m.problemOf(ctx, rule)
		if err != nil {
			return nil, err
		}
		rules[i].Problem = p.text
	}
	return rules, nil
}

// addValidRule rejects a rule that can never match, and warns of one that cannot match yet.
func (m *Monitor) addValidRule(ctx context.Context, rule Rule) (Rule, error) {
	p, err := m.problemOf(ctx, rule)
	if err != nil {
		return Rule{}, err
	}
	if p.text != "" && !p.temporary {
		return Rule{}, apierrors.NewBadRequest("invalid rule: " + p.text)
	}
	rule, err = AddRule(ctx, m.Store, rule)
	if err == nil && p.text != "" {
		rule.Problem = p.text
		warning.AddWarning(ctx, "", "kuberow: "+p.text)
	}
	return rule, err
}

// listRules returns the rules that satisfy an SQL condition.
func (m *Monitor) listRules(ctx context.Context, condition string) ([]Rule, error) {
	rules := []Rule{}
	query := `SELECT ` + ruleColumns + ` FROM fault_rule WHERE ` + condition + ` ORDER BY id`
	err := m.Store.Reader().SelectContext(ctx, &rules, query)
	return rules, err
}
