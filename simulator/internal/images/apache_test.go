package images_test

import "testing"

// editApache matches a line of the real httpd.conf that the simulator's excerpt lacks.
const editApache = "sed -i 's,^ErrorLog .*,ErrorLog logs/errors,' conf/httpd.conf"

const apacheError = "*HTTP/1.1 501 *httpd with a custom configuration is not simulated\n"

// runApache adds curl, which the image lacks.
func runApache(t *testing.T, args ...string) *pod {
	web := newCluster(t).run("web", "httpd", args...)
	web.check("apt-get update && apt-get install -y curl", 0, "*")
	return web
}

func TestAnyWriteMakesApachesConfigurationCustom(t *testing.T) {
	for script, isCustom := range map[string]bool{
		editApache: true,
		"sed s/Timeout/x/ conf/httpd.conf >/tmp/c; cat /tmp/c >conf/httpd.conf": true,
		"echo 'Listen 81' >>conf/httpd.conf":                                    true,
		"cp conf/httpd.conf /tmp; chown 33 conf/httpd.conf":                     false,
	} {
		web := runApache(t, "sleep", "1d")
		if isCustom {
			web.check(script+"; httpd; curl -si localhost", 0, apacheError)
		} else {
			web.check(script+"; httpd; curl -s localhost", 0, "*resuming normal operations\n*It works*")
		}
	}
}

func TestApacheReadsItsConfigurationWhenItRestarts(t *testing.T) {
	for _, signal := range []string{"HUP", "USR1"} {
		web := runApache(t)
		restart := "kill -" + signal + " $(cat logs/httpd.pid)"
		web.check(restart+"; sleep 1", 0, "")
		web.checkLog("*resuming normal operations\n")
		web.check("sed -i 's/^Listen 80/Listen 81/' conf/httpd.conf; "+restart+"; sleep 1; curl -si localhost:81", 0,
			apacheError)
		web.check("curl -s localhost", 7, "")
	}
}

func TestApacheListensOnItsListenLines(t *testing.T) {
	web := runApache(t, "sleep", "1d")
	web.check(`printf '%s\n' 'listen 81' '# Listen 82' ' Listen 127.0.0.1:83 http' >conf/a; httpd -f conf/a`, 0, "*")
	web.check("curl -si 10.244.0.1:81", 0, apacheError)
	web.check("curl -si localhost:83", 0, apacheError)
	web.check("curl -s localhost localhost:82 10.244.0.1:83", 7, "")

	web.check(`printf '%s\n' 'Listen 84' '<IfDefine A>' 'Listen 85' '</IfDefine>' >conf/b; httpd -f conf/b`, 0, "*")
	web.check("curl -s localhost:85", 7, "kuberow: the server on port 85 of pod web is not simulated\n")
}
