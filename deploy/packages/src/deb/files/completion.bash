# bash-completion reads this at the first Tab after millrace.
source <(millrace completion)
