#compdef millrace
# zsh runs this at the first Tab after millrace. The script then takes its place.
setopt local_options aliases
source <(millrace completion)
_bash_complete -o default -F _complete_millrace
