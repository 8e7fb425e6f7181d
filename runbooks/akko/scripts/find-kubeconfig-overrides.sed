# Usage: sed -En -f find-kubeconfig-overrides.sed SCRIPT...
# Prints the lines that could point a script at another cluster. Comments and reads of $KUBECONFIG are harmless.
/^\s*#|[$][{]?KUBECONFIG/d
/KUBECONFIG|kube.?config/p
