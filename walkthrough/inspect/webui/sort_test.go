package webui

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kuberow/sqlstore"
)

func TestColumnsSortByTheirValues(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, column := range []string{
		"<none>|-3|0|2|10",
		"<unset>|250m|1|500Mi|2Gi|10Gi",
		"<none>|9s|5m|5m30s|90m|3h|2d5h|1y",
		"0|2 (5m ago)|11 (3s ago)",
		"0/10|2/10|10/10",
		"10.0.0.9|10.0.0.10|10.0.1.2",
		"1e999999999|a|web-2|web-10|web-27zbt|web-2ckjd",
	} {
		texts := strings.Split(column, "|")
		for _, descending := range []bool{false, true} {
			var rows []sqlstore.KV
			for _, i := range random.Perm(len(texts)) {
				rows = append(rows, sqlstore.KV{ID: int64(i), Key: texts[i]})
			}
			sortRows(rows, func(kv sqlstore.KV) any { return kv.Key }, 0, descending)
			var got []string
			for _, kv := range rows {
				got = append(got, kv.Key)
			}
			if descending {
				slices.Reverse(got)
			}
			if !slices.Equal(got, texts) {
				t.Errorf("descending %t: got %q, want %q", descending, got, texts)
			}
		}
	}
}
