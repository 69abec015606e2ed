package recording

import (
	"strings"
	"testing"
)

func TestRecordedPartsOfARequest(t *testing.T) {
	const headers = " with {header: {Content-Type: [merge], Accept: [json], User-Agent: [as=Agent]}}"
	checkRecorded(t, []recordedCase{
		{"patch type", "PATCH pods/a" + headers, "pods/a (Content-Type): merge < 200"},
		{"encoding", "PUT pods/a" + headers, "pods/a < 200"},
		{"representation", "GET pods with {header: {Accept: ['json;as=Table']}}", "(Accept): as=Table"},
		{"impersonation", "GET pods with {header: {Impersonate-User: [a]}}", "(Impersonate-User): a"},
		{"page", "GET pods?limit=5&resourceVersion=0", "pods?limit=5&resourceVersion=0 <"},
		{"kubectl's list", "GET pods?limit=500", "pods?limit=500 <"},
		{"watch", "GET pods?watch=1&timeout=5&labelSelector=a", "pods?labelSelector=a&watch=true <"},
		{"informer's list", "GET pods?limit=500&resourceVersion=0", "pods?watch=true <"},
		{"discovery", "GET /apis/apps/v1", "!GET"},
		{"write to discovery", "POST /apis 405", "POST /apis"},
		{"copied status", "PUT pods/a > {status: {a: 1}}; PUT pods/b > {status: {}}", "!status"},
		{"CRD's status", "PUT /apis/apiextensions.k8s.io/v1/crds/a > {status: 1}", "!status"},
		{"APIService's status", "PUT /apis/apiregistration.k8s.io/v1/apiservices/a > {status: 1}", "!status"},
		{"written status", "PUT pods/a/status > {status: 1}", "status: 1"},
		{"patched status", "PATCH pods/a > {status: 1}", "status: 1"},
		{"custom status", "PUT /apis/a.test/v1/sites/a > {status: 1}", "status: 1"},
		{"older client", "PUT pods/a > {metadata: {creationTimestamp: null}}", "metadata: {}"},
		{"older client's name", "PUT pods/a > {metadata: {name: a, creationTimestamp: null}}", "name: a <"},
		{"given timestamp", "PUT pods/a > {metadata: {creationTimestamp: a}}", "creationTimestamp: a"},
		{"other null", "PUT pods/a > {spec: {creationTimestamp: null}}", "creationTimestamp: null"},
		{"last applied", "PUT pods/a > {" + lastApplied + ": a}", "<copy>"},
		{"removed last applied", "PATCH pods/a > {" + lastApplied + ": null}", "configuration: null"},
		{"field of some runs", "PUT a > {a: 1, b: 2} | PUT a > {a: 1, b: 2} | PUT a > {a: 1}",
			"a: 1 b: <optional> # ~ <optional> has at most 1 word < 200"},
		{"varying text", "PUT a > {a: try 1} | PUT a > {a: try 2}", "a: try <varies> # ~"},
		{"varying start", "PUT a > {a: 1 try} | PUT a > {a: 2 try}", "a: <varies> try # ~"},
		{"constant port", "PUT a > {port: 80}", "port: 80"},
		{"order of a map", "PUT pods/b; PUT pods/a", "pods/a < 200 OK > PUT"},
		{"indented block", `PUT a > {a: " b\nc\n"}`, "a: | <U+0020>b c"},
		{"text like a list", "PUT pods/a > {a: '[]'}", `a: "[]"`},
		{"replacement character", "PUT pods/a > {a: \uFFFD}", "a: \uFFFD"},
		{"input", "POST pods/a/exec?stdin=true with {input: {}}", "(stdin):"},
		{"input, numeric flag", "POST pods/a/exec?stdin=1 with {input: {}}", "(stdin):"},
		{"no input", "POST pods/a/exec with {input: {}}", "!(stdin)"},
		{"unreadable input", "POST pods/a/exec?stdin=true", "!(stdin)"},
		{"block between blank lines", `PUT a > {a: "\nb\nc\n\n"}`, "<U+000A>b c <U+000A>"},
		{"block with an emoji", `PUT a > {a: "b\n😀\n"}`, "a: | b <U+1F600>"},
		{"text like a byte", "PUT a > {a: <0xFF>}", "a: <U+003C>0xFF>"},
		{"fields like headers", "PUT a > {(a): {(b): 1}}", `"(a)": (b): 1`},
		{"plain text", "POST pods/a/proxy > hello", "(body): hello"},
		{"client", strings.Repeat("PUT a with {header: {User-Agent: [a/1]}}; ", 2) + "print a", "user-agent: a/1 $"},
		{"final space on one line", "PUT a > {a: 'b '}", "a: 'b '"},
	})
}

func TestRecordedPartsOfAResponse(t *testing.T) {
	echo := func(request, sent, answered string) string {
		return request + " > {kind: K, " + sent + "} < {kind: K, " + answered + "}"
	}
	const (
		pod     = "PUT pods/a"
		site    = "PUT /apis/a.test/v1/sites/a"
		mutated = " with {mutated: [a]}"
	)
	checkRecorded(t, []recordedCase{
		{"error", pod + " 400 < {message: bad}", "(error): bad"},
		{"error without a message", pod + " 500", "!(error)"},
		{"text like other syntax", echo(site, "", `a: '1', b: '|', c: 'x ', d: "\e"`),
			`a: "1" (set) b: "|" (set) c: "x " (set) d: "\x1b"`},
		{"plain names", echo(site, "", "a: {_Az9-: 1, 'b~': 2}"), `a._Az9-: 1 (set) a["b~"]: 2`},
		{"conflict", pod + " 409 < {message: bad}", "!(error)"},
		{"Event's message", "POST events < {message: hello}", "!(error)"},
		{"changed value", echo(pod, "a: 1", "a: 2"), "(set) a: 2"},
		{"changed text", echo(pod, "a: 'null'", "a: b"), "(set) a: b"},
		{"changed label", echo(pod, "metadata: {labels: {a: b}}", "metadata: {labels: {a: c}}"), "labels.a: c"},
		{"added annotation", echo(site, "", "metadata: {annotations: {a: c}}"), "(set) metadata.annotations.a: c"},
		{"built-in default", echo(pod, "a: null", "a: 1, b: 2"), "!(set)"},
		{"built-in omission", echo(pod, "a: 0", ""), "!(dropped)"},
		{"custom default", echo(site, "a: null, c: 3", "a: 1, b: 2, c: 3"), "OK (set) a: 1 (set) b: 2"},
		{"unchanged value", echo(site, "a: 1", "a: 1"), "!("},
		{"pruned field", echo(site, "a: null, b: 1", ""), "OK (dropped) b: 1"},
		{"bookkeeping", echo(site, "", "a: {}, metadata: {generation: 1}, status: {allowed: true}"), "!(set)"},
		{"review", echo("POST /apis/authorization.k8s.io/v1/reviews", "", "status: {allowed: true}"),
			"OK (set) status.allowed: true"},
		{"other kind", "DELETE pods/a > {kind: DeleteOptions} < {kind: Pod}", "!(set)"},
		{"patch", "PATCH /apis/a.test/v1/sites/a > {a: 1} < {b: 1}", "!(set)"},
		{"subresource", echo(pod+"/status", "a: 1", "a: 2"), "!(set)"},
		{"controller's write", echo("background "+pod, "a: 1", "a: 2") + mutated, "!(set)"},
		{"webhook", echo(pod, "a: {b: 1, c: 1}", "a: {b: 2, d: 1}, e: 1") + mutated,
			"OK (set) a.b: 2 (set) a.d: 1 (dropped) a.c: 1"},
		{"rejected after a webhook", pod + " 403 > {a: 1}" + mutated, "!(dropped)"},
		{"varying name", echo(site, "", "a: {b: 1}") + " | " + echo(site, "", "a: {c: 1}"), `(set) a["<varies>"]: 1`},
	})
}

func TestValuesThatTheClusterChose(t *testing.T) {
	got := func(fields string) string { return "GET pods/a < {" + fields + "}; " }
	const (
		generated = "metadata: {generateName: a-, name: a-bcdfg, uid: u1}"
		create    = "POST pods > {metadata: {generateName: a-}} < "
		second    = "{metadata: {generateName: a-, name: a-hjklm}}; print a-bcdfg a-hjklm"
		stamp     = "1999-06-01T00:00:07Z"
	)
	longestNode := "spec: {nodeName: " + strings.Repeat("n", 253) + "}"
	version := got("metadata: {resourceVersion: '7'}")
	port := got("kind: Service, metadata: {name: a}, nodePort: 30001")
	checkRecorded(t, []recordedCase{
		{"generated name", got("kind: Pod, "+generated) + "print a-bcdfg u1", "| a-<suffix> <uid of Pod *>"},
		{"two created names", create + "{" + generated + "}; " + create + second, "| a-<suffix> a-<suffix:2>"},
		{"updated name", create + "{" + generated + "}; PUT pods/b > {" + generated + "} < " + second, "!suffix:2"},
		{"name with a hash", got("metadata: {generateName: a-h1-, name: a-h1-bcdfg, labels: {pod-template-hash: h1}}") +
			"print a-h1-bcdfg", "| a-<hash>-<suffix>"},
		{"spelled duration", "print took 0 seconds", "<elapsed 0 seconds>"},
		{"ordinal", got("metadata: {generateName: a-, name: a-0}") + "print a-0", "| a-0"},
		{"name like a suffix", got("metadata: {name: bcdfg}") + "print bcdfg", "| bcdfg"},
		{"unused prefix", got("metadata: {generateName: a-, name: bcdfg}") + "print bcdfg", "| bcdfg"},
		{"UID without a kind", got(generated) + "print u1", "| <uid>"},
		{"UID in a table", got("kind: PartialObjectMetadata, "+generated) + "print u1", "| <uid>"},
		{"UID seen again", got("kind: Pod, metadata: {name: a, uid: u1}") + got(generated) + "print u1", "of Pod a>"},
		{"ReplicaSet's UID", got("kind: ReplicaSet, metadata: {name: a, uid: u1}") + "print u1", "ReplicaSet *>"},
		{"Event's UID", got("kind: Event, metadata: {name: a, uid: u1}") + "print u1", "Event *>"},
		{"address", got("kind: Pod, ip: 10.0.0.1") + "print 10.0.0.1 10.0.0.12 110.0.0.1", "<ip> 10.0.0.12 110.0.0.1"},
		{"constant addresses", got("kind: Pod, ip: 127.0.0.1, clusterIP: None") + "print 127.0.0.1 None", "!<ip"},
		{"requested address", "PUT pods/a > {ip: 10.0.0.1} < {kind: Pod, ip: 10.0.0.1}; PUT b > [10.0.0.1]", "!<ip"},
		{"node", got("kind: Pod, nodeName: one") + "print one", "| <node one>"},
		{"no node", got("kind: Pod, nodeName: '', Node: <none>") + "print <none>", "| <none>"},
		{"node port", port + "PUT a > {nodePort: 30001, size: 30001}", "node-port of a> size: 30001"},
		{"version", version + "PUT a > {resourceVersion: '7', value: '7'}", `resourceVersion: <rv> value: "7"`},
		{"version in a patch", version + "PATCH a > [{op: '7', path: /metadata/resourceVersion, value: '7'}]",
			`op: "7" path: /metadata/resourceVersion value: <rv>`},
		{"constant versions", version + "PUT a > [{resourceVersion: '8'}, {resourceVersion: ''}]", "!<rv>"},
		{"timestamp", got("status: {at: '"+stamp+"'}") + "print " + stamp, "| <time>"},
		{"sent timestamp", "PUT a > ['" + stamp + "'] < {status: '" + stamp + "'}", "!<time"},
		{"age", got("status: ['1999-12-31T23:55:00Z', '"+stamp+"']") + "print 0s 1s 9s 3m 4m 5m 6m",
			"| <elapsed 0s> <elapsed 1s> 9s 3m <elapsed 4m> <elapsed 5m> 6m"},
		{"age in a table", got("kind: Table, columnDefinitions: [{name: Age}], rows: [{cells: [9d]}]") + "print 9d",
			"<elapsed 9d>"},
		{"name after a failed attempt", "POST pods 500 > {metadata: {generateName: a-}}; " + create + second,
			"!suffix:2"},
		{"objects named after a pod", got(generated) + "POST services < {metadata: {name: a-bcdfg}}; " +
			"POST configmaps < {metadata: {name: a-bcdfg}}; print a-bcdfg", "| a-<suffix>"},
		{"address from a slow request", got("kind: Pod, ip: 10.0.0.1") +
			"PUT a > [10.0.0.1]; PUT slow > [10.0.0.1] with {began: '1999-12-31T23:59:59Z'}", "!<ip"},
		{"requested node", "PUT a > {" + longestNode + "} < {kind: Pod, " + longestNode + "}", "!<node"},
	})
}

func TestRecordedOutput(t *testing.T) {
	const (
		warned   = "PUT pods/a with {warnings: [old]}; "
		log      = "print E0102 03:04:05.000000 1 request.go:1] "
		canceled = "error when reading response body: context canceled"
	)
	block := func(letters ...string) string {
		return strings.Join(each(letters, func(c string) string { return "print " + strings.Repeat(c, 64) }), "; ")
	}
	checkRecorded(t, []recordedCase{
		{"server's warning", warned + "print Warning: old", "!|"},
		{"own warning", warned + "print Warning: mine; print old", "| Warning: mine | old"},
		{"progress", `print Waiting for deployment "a" rollout to finish...`, "!|"},
		{"canceled read", log + canceled, "!|"},
		{"own message", "print " + canceled, "| error"},
		{"other cancellation", log + "context canceled", "| E<log> context"},
		{"other read error", log + "error when reading response body: EOF", "| E<log> error"},
		{"repeated line", "print a; print a; print b | print b; print a; print a", "order | a | a | b"},
		{"one encoded line", block("A") + " | " + block("B"), "| <varies"},
		{"constant certificate", block("A", "B"), "!|?"},
		{"moved line", "print a; print b | print b; print a", "|* in any order"},
		{"moved blank line", "print a; print ; print b; print c; print d | print a; print b; print c; print ; print d",
			"!any order"},
		{"varying lines", "print a=1; print b=1 | print a=2; print b=2", "1 word | b=<varies>"},
		{"a few extra lines", "print x | print x; print a; print b; print c; print d", "|? a |? b |? c |? d"},
		{"many extra lines", "print x | print x; print a; print b; print c; print d; print e", "| x |? <varies>"},
		{"similar extra lines", "print x | print try 1; print try 2; print x", "|? try <varies> ~"},
		{"certificate", block("A", "B", "C") + " | " + block("D", "B", "E"), "!| "},
		{"certificate's last line", block("A", "B") + "; print x== | " + block("C", "B") + "; print y==", "!| "},
		{"extra paragraph", "print x | print a; print ; print x", "|? a | x"},
		{"invalid UTF-8", "print \xff", `| "\xff"`},
	})
}

func TestWhereSecretsAreMasked(t *testing.T) {
	secret := func(value string) string { return "PUT secrets/s > {stringData: {k: " + value + "}}; " }
	config := func(text string) string { return `PUT secrets/s > {stringData: {a.conf: "` + text + `"}}` }
	const hidden = "!hunter2"
	checkRecorded(t, []recordedCase{
		{"printed Secret", "print {kind: Secret, stringData: {k: hunter2}}", hidden},
		{"printed list", "print {kind: SecretList, items: [{stringData: {k: hunter2}}]}", hidden},
		{"patched data", "PATCH secrets/s > [{op: add, path: /data/k, value: aHVudGVyMg==}]; print hunter2", hidden},
		{"patched text", "PATCH secrets/s > [{op: add, path: /stringData/k, value: hunter2}]", "/k value: <secret"},
		{"invalid base64", "PUT secrets/s > {data: {k: hunter2}}; print hunter2", "| <secret "},
		{"text like base64", secret("hunter22") + "print hunter22", hidden},
		{"Secret's label", "PUT secrets/s > {metadata: {labels: {database: shop}}}", "database: shop"},
		{"custom resource", "PUT /apis/a.test/v1/secrets/s > {data: {k: plain}}", "k: plain"},
		{"issued token", "POST a < {kind: TokenRequest, status: {token: hunter2}}; print hunter2", hidden},
		{"reviewed token", "POST a > {kind: TokenReview, spec: {token: hunter2}}", hidden},
		{"web token", "print eyJa.hunter2.c", hidden},
		{"private key", "print -----BEGIN PRIVATE KEY-----hunter2-----END PRIVATE KEY-----", hidden},
		{"encoded PEM", "print LS0t" + strings.Repeat("hunter2", 6), hidden},
		{"in a printed word", secret("hunter2") + "print xhunter2x", hidden},
		{"short, in a sent word", secret("hunter234") + "PUT a > [xhunter234]", "xhunter234"},
		{"long, in a sent word", secret("hunter2345") + "PUT a > [xhunter2345]", hidden},
		{"four characters", secret("abcd") + "print abcd", "| <secret"},
		{"three characters", secret("abc") + "print abc k=abc", "| abc k=<secret"},
		{"also an image", secret("postgres") + "PUT a > {image: postgres}", "image: postgres"},
		{"short line", secret(`"short\nhunter2"`) + "print short", "| short"},
		{"line in a request", secret(`"a\nhunter2hunter2ab"`) + "PUT a > [hunter2hunter2ab]", "- hunter2"},
		{"without its line break", secret(`"hunter2\n"`) + "PUT a > [hunter2]", hidden},
		{"empty value", secret("''") + "print k=1", "| k=1"},
		{"same as its key", "PUT secrets/s > {stringData: {hunter2: hunter2}}; print hunter2", "| <secret"},
		{"part of another key", secret("hunter2") + "PUT a > {hunter2.x: 1}; print hunter2", "| <secret"},
		{"labeled password", secret("password=hunter22") + "print hunter22", hidden},
		{"short password of a URL", secret("'db://u:abcde%21@h'") + "print abcde!", "| abcde!"},
		{"encoded with a plus", secret("'>hunter2'") + "print YTo+aHVudGVyMg==", "| <secret"},
		{"encoded with a slash", secret("'?hunter2'") + "print YTo/aHVudGVyMg==", "| <secret"},
		{"short basic authentication", secret("vwxyz") + "print YTp2d3h5eg==", "| <secret"},
		{"password like a setting", secret("'hunter2: x'") + "print a", hidden},
		{"two settings", secret(`"a: 1\nb: 2"`) + "print a", "b: <secret"},
		{"lines of words", secret(`"correct horse\nbattery staple"`) + "print a", "!battery"},
		{"random name", config(`a: 1\nhunter2024: 2`), hidden},
		{"unusual name", config(`a: 1\nhunter2!: 2`), hidden},
		{"ConfigMap's file", "PUT configmaps/c > {data: {a.conf: 'a: 1'}}", "!<secret"},
		{"last setting is empty", config(`a: 1\nb:`), "a: <secret"},
		{"one of its lines", secret(`"-----BEGIN THING-----\nshort\nhunter2hunter2ab"`) +
			"print short; print hunter2hunter2ab; print -----BEGIN THING-----", "> | -----BEGIN THING"},
		{"password of a URL", secret("'db://u:hunter2%21@h'") + "print hunter2!", hidden},
		{"surrogate pair", secret("hunter2😀") + `print hunter2\ud83d\ude00`, hidden},
		{"escaped, then encoded", secret("hunter2!") + "print aHVudGVyMiYjMzM7", "| <secret"},
		{"undecodable response", "GET secrets/s; print hunter2", hidden},
		{"failed read", "GET secrets/s 403; print denied", "| denied"},
		{"watch", "GET secrets?watch=1; print waiting", "| waiting"},
		{"name of a setting", secret("hunter2") + config(`a: 1\nhunter2: 2`), hidden},
		{"in a setting's name", secret("hunter2abc") + config(`a: 1\nmy-hunter2abc: 2`), hidden},
		{"section of tokens", config(`a = 1\n[tokens]\nhunter2 = ada`), hidden},
		{"hidden section", config(`a = 1\n[12345]\nhunter2 = ada`), hidden},
		{"list of settings", config(`- a: 1`), "- a: <secret"},
		{"no settings", config(`# a`) + "; " + config(`[ ]`), "!(other text)"},
		{"other values stay", "PUT secrets/s > {type: mine, stringData: {a.conf: 'a: 1'}}", "type: mine"},
		{"varying names", config("a: 1") + " | " + config("b: 1"), "!(other text)"},
		{"short random setting", config("a: abcdefg") + " | " + config("a: hijklmn"), "!(other text)"},
		{"long random setting", config("a: abcdefgh") + " | " + config("a: ijklmnop"), "(other text)"},
		{"varying long names", config("first_name: 1") + " | " + config("other_name: 1"), "!(other text)"},
		{"varying file name", config("a: 1") + " | PUT secrets/s > {stringData: {b.conf: 'a: 1'}}", "!(other text)"},
		{"name of short words", config("maxAgeForKey: 1"), "maxAgeForKey: <secret"},
		{"empty name", config(`a: 1\n'': 2`), "a: <secret"},
		{"carriage returns", config(`a: 1\rb: 2`), "b: <secret"},
		{"deeply nested setting", config(strings.Repeat("{subsection: ", 50) + "1" + strings.Repeat("}", 50)),
			"a.conf: <secret"},
		{"file of one word", config("hunter2=x"), hidden},
		{"undecodable request", `PUT secrets/s > "a: 1\nhunter2: 2"`, "(body): <secret"},
		{"ends like a port", secret("'db://hunter2?port=5432'") + "print db://hunter2?port=5432", hidden},
		{"URL's password is an image", secret("'db://u:postgres@h'") + "PUT a > {image: postgres}", "image: postgres"},
		{"empty value's key in base64", "PUT secrets/s > {stringData: {user: ''}}; print dXNlcj1hZGE=", "!<secret"},
		{"counter in a value", secret("try 1") + "print a | " + secret("try 2") + "print a", "><varies> <"},
		{"two kinds of escape", secret(`"hunter2ä\a"`) + `print hunter2\xE4\a`, hidden},
		{"its words on short lines", secret("correct horse") + "print correct; print   horse", "| correct | horse"},
	})
}
