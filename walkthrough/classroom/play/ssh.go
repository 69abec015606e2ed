package play

import (
	"fmt"
	"strings"

	"kuberow/internal/base/shellword"
)

// In a cluster whose nodes have a shell, ssh NODE means kuberow ssh NODE. It is a function of the shell, not a program
// on PATH, so that Git and the user's other hosts keep the real ssh. Options before a node go to kuberow too, which
// rejects them: the real ssh would look for that name on the user's network.

// sshDialect defines that function in one family of shells.
type sshDialect struct {
	script    string // has %[1]s for the list of hosts
	separator string
	quote     func(string) string
}

var (
	posixSSH = sshDialect{separator: "|", quote: shellword.Quote, script: `unalias ssh 2>/dev/null
ssh() {
	for _kuberow_host in "$@"; do
		case $_kuberow_host in %[1]s) kuberow ssh "$@"; return ;; esac
		case $1 in -*) ;; *) break ;; esac
	done
	command ssh "$@"
}
[ -z "${BASH_VERSION-}" ] || export -f ssh
`}
	fishSSH = sshDialect{separator: " ", quote: shellword.Quote, script: `function ssh
	for word in $argv
		if contains -- $word %[1]s; kuberow ssh $argv; return $status; end
		string match -q -- '-*' $argv[1]; or break
	end
	command ssh $argv
end
`}
	powershellSSH = sshDialect{separator: ", ", quote: literal, script: `function global:ssh {
	$words = @($args)
	$hosts = if ($words[0] -like '-*') { $words } else { $words[0] }
	if ($hosts | Where-Object { @(%[1]s) -contains $_ }) { $program = 'kuberow'; $words = @('ssh') + $words }
	else { $program = @(Get-Command ssh -CommandType Application -ErrorAction Stop)[0] }
	if ($MyInvocation.ExpectingInput) { $input | & $program @words } else { & $program @words }
}
`}
)

func (s sshDialect) define(nodes []string) string {
	if len(nodes) == 0 {
		return ""
	}
	var hosts []string
	for _, node := range nodes {
		hosts = append(hosts, s.quote(node), s.quote("root@"+node))
	}
	return fmt.Sprintf(s.script, strings.Join(hosts, s.separator))
}

// sshNodes returns the nodes that have a shell. A node keeps it when its Node object is deleted.
func (d *Desk) sshNodes() (nodes []string, err error) {
	if len(d.members) == 0 || !d.members[0].systemPods {
		return nil, nil
	}
	// The names go into a script, and a write through etcd's API can create any key.
	err = d.Database().Select(&nodes, `SELECT DISTINCT substr(key, length('/registry/minions/') + 1) AS node FROM kv
		WHERE key GLOB '/registry/minions/?*' AND node NOT GLOB '*[^a-z0-9.-]*'`)
	if err != nil {
		return nil, fmt.Errorf("list the cluster's nodes: %w", err)
	}
	return nodes, nil
}
