#!/bin/bash
# Runs the post-deployment tests in the repository. Arguments: the test script, the repository and the domain.
set -eu
cd "$2"
AKKO_DOMAIN=$3 exec bash "$1"
