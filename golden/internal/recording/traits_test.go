package recording

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// A source returns a field's value for a run at the given time.
type source func(now time.Time) any

// send makes the nth run, of which each is on another day.
func (s source) send(n int, resource string) *Run {
	now := time.Date(2031, 3, 4+n, 5, 6, 7, 0, time.UTC)
	run := NewRun(now)
	run.Begin()
	run.secrets.learn("constant", `pa/ss"word`)
	sent := object{"stringData": object{"key": s(now)}}
	run.Observe(Exchange{Method: "PUT", Path: "/api/v1/" + resource + "/a", Status: 200, Sent: sent}, true)
	run.current().ended = now.Add(time.Second)
	return run
}

func texts(templates ...string) []source {
	return each(templates, func(template string) source {
		return func(time.Time) any { return strings.ReplaceAll(template, "$A", rand.Text()) }
	})
}

func clockPlus(d time.Duration, layout string) source {
	return func(now time.Time) any { return now.Add(d).Format(layout) }
}

func inBase64(s source) source {
	return func(now time.Time) any { return base64.StdEncoding.EncodeToString(fmt.Append(nil, s(now))) }
}

func newCertificate(t *testing.T, name, host string, days int) source {
	return func(now time.Time) any {
		key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
		c := &x509.Certificate{
			Subject: pkix.Name{CommonName: name}, DNSNames: []string{host}, NotBefore: now, NotAfter: now.AddDate(0, 0, days),
		}
		der, err := x509.CreateCertificate(rand.Reader, c, c, key.Public(), key)
		if err != nil {
			t.Fatal(err)
		}
		return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	}
}

func TestTraits(t *testing.T) {
	const day = 24 * time.Hour
	type list = []source
	inIndia := func(now time.Time) any { return now.Add(1).In(time.FixedZone("", 19800)).Format(time.RFC3339Nano) }
	seconds := func(now time.Time) any { return now.Unix() }
	milliseconds := func(now time.Time) any { return now.UnixMilli() }
	for name, c := range map[string]struct {
		resource   string
		pass, fail list // the first that passes is recorded
	}{
		"password":   {"secrets", texts("$A"), texts("x", "changeme", "<no value>", "$A\n", "\xff$A")},
		"part":       {"secrets", texts("host=db pw=$A"), texts("host=db pw=$A a=b")},
		"in a block": {"pods", texts("a\ntoken=$A\n"), texts("a\ntoken=$A&insecure=true\n")},
		"escaped":    {"pods", texts("u:pa%2Fss%22word"), texts(`u:pa/ss"word`, `u:pa/ss\"word`)},
		"unescaped":  {"pods", texts(`u:pa/ss"word`), texts(`u:pa/ss\"word`)},
		"format":     {"pods", list{clockPlus(0, time.RFC3339), inIndia}, list{clockPlus(0, time.DateTime)}},
		"unit":       {"pods", list{seconds}, list{milliseconds}},
		"CA bundle":  {"pods", list{inBase64(newCertificate(t, "a", "a", 1))}, list{inBase64(texts("-----BEGIN $A")[0])}},
		"expiry": {
			"pods", list{clockPlus(31*day, time.RFC3339), clockPlus(28*day, time.RFC3339)},
			list{clockPlus(-31*day, time.RFC3339), clockPlus(day, time.RFC3339)},
		},
		"certificate": {
			"secrets", list{newCertificate(t, "a", "a", 365), newCertificate(t, "a", "a", 366)},
			list{newCertificate(t, "b", "a", 365), newCertificate(t, "a", "b", 365), newCertificate(t, "a", "a", 1)},
		},
	} {
		update := func(f *File, s source) *File {
			merged, err := f.Merge(each([]int{0, 1, 2}, func(n int) *Run { return s.send(n, c.resource) }), true)
			if err != nil {
				t.Fatal(name, err)
			}
			return merged
		}
		f := update(parse(t, "$ client"), c.pass[0])
		for i, s := range slices.Concat(c.pass, c.fail) {
			run := s.send(3, c.resource)
			if passes := len(f.Compare(run)) == 0; passes != (i < len(c.pass)) {
				t.Errorf("%s: value %d passes: %t\n%s", name, i, passes, f)
			}
			if report := update(f, s).Compare(run); len(report) > 0 {
				t.Errorf("%s: value %d fails after an update:\n%s", name, i, report.Text("f", false))
			}
		}
	}
}

func TestNestedSecretsAreMasked(t *testing.T) {
	const password = "hunter2222"
	basic := base64.StdEncoding.EncodeToString([]byte("user:" + password))
	for _, script := range []string{
		putSecrets(password),
		putSecrets(`user=a\npassword=` + password + `\n`),
		putSecrets(`{\"apiKey\":\"` + password + `\"}`),
		putSecrets("db://app:" + password + "@db"),
		`PUT secrets/s 200 {"stringdata":{"key":"` + password + `"}}`,
	} {
		script += fmt.Sprintf(" {}; print is %s or %s", password, basic)
		text := record(t, "$ client", script).String()
		if strings.Contains(text, password) || strings.Contains(text, basic) || !strings.Contains(text, "| is <secret") {
			t.Errorf("got\n%s", text)
		}
		lines := parse(t, "! true\n$ client p="+password).ExposingLines(play(t, script))
		if !slices.Equal(lines, []int{2}) {
			t.Errorf("%s: exposed on lines %v", script, lines)
		}
	}
}
