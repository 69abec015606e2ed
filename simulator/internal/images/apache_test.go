package images_test

import "testing"

// editApache matches a line of the real httpd.conf that the simulator's excerpt lacks.
const editApache = "sed -i 's,^ErrorLog .*,ErrorLog logs/errors,' conf/httpd.conf"

func TestAnyWriteMakesApachesConfigurationCustom(t *testing.T) {
	for script, isCustom := range map[string]bool{
		editApache: true,
		"sed s/Timeout/x/ conf/httpd.conf >/tmp/c; cat /tmp/c >conf/httpd.conf": true,
		"echo 'Listen 81' >>conf/httpd.conf":                                    true,
		"cp conf/httpd.conf /tmp; chown 33 conf/httpd.conf":                     false,
	} {
		web := newCluster(t).run("web", "httpd", "sleep", "1d")
		if isCustom {
			web.check(script+"; httpd", 126, "*httpd with a custom configuration is not simulated\n")
		} else {
			web.check(script+"; httpd", 0, "*resuming normal operations\n")
		}
	}
}

func TestApacheReadsItsConfigurationWhenItRestarts(t *testing.T) {
	for _, signal := range []string{"HUP", "USR1"} {
		web := newCluster(t).run("web", "httpd")
		restart := "kill -" + signal + " $(cat logs/httpd.pid)"
		web.check(restart+"; sleep 1", 0, "")
		web.checkLog("*resuming normal operations\n")
		web.exec("sh", "-c", editApache+"; "+restart)
		web.checkLog("*httpd with a custom configuration is not simulated\n")
	}
}
