package play

import "slices"

// These scripts define the alias k, and Tab completion for k, kubectl and kuberow.

const posixAlias = "alias k=kubectl\n"

// bashCompletion calls Cobra's completion command directly. The script that Cobra generates needs the
// bash-completion package, which macOS and most containers lack. The last line of the reply is a bit set,
// in which 2 means "add no space", and 8 and 16 mean "complete file names".
const bashCompletion = `
_kuberow_complete() {
	local line=${COMP_LINE:0:COMP_POINT} words item directive=0
	IFS=' ' read -ra words <<<"$line"
	[[ $line == *' ' ]] && words+=('')
	[[ ${words[0]} == k ]] && words[0]=kubectl
	local last=${words[${#words[@]}-1]}
	COMPREPLY=()
	while IFS= read -r item; do
		item=${item#"${last%"$2"}"}
		case $item in
		:*) directive=${item#:} ;;
		"$2"*) COMPREPLY+=("$item") ;;
		esac
	done <<<"$("${words[0]}" __completeNoDesc "${words[@]:1}" 2>/dev/null)"
	((directive & 24)) && COMPREPLY=()
	((directive & 2)) && compopt -o nospace 2>/dev/null
	return 0
}
bind 'set match-hidden-files off'
complete -o default -F _kuberow_complete k kubectl kuberow
`

const zshCompletion = `
(( $+functions[compdef] )) || { autoload -Uz compinit && compinit -i -D }
eval "$(kubectl completion zsh)"
eval "$(kuberow completion zsh)"
`

const fishCompletion = `
function k --wraps kubectl; kubectl $argv; end
kubectl completion fish | source
kuberow completion fish | source
`

const powershellCompletion = `
Set-Alias -Force -Scope Global k (Get-Alias kubectl).Definition
kubectl completion powershell | Out-String | Invoke-Expression
kuberow completion powershell | Out-String | Invoke-Expression
Register-ArgumentCompleter -CommandName k -ScriptBlock ${__kubectlCompleterBlock}
`

// isCompletion reports whether the shell ran a command for Tab completion. The student did not type it.
func isCompletion(args []string) bool {
	return len(args) > 0 && slices.Contains([]string{"completion", "__complete", "__completeNoDesc"}, args[0])
}
