#!/bin/sh
# Fetches a page of the live site while a system is added. A forced command does not have this verb.
# shellcheck disable=SC2154 # page-request.ts sets the variables.

# Arguments: URL ADDRESS
do_page() {
  # shellcheck disable=SC2086 # The options are a list.
  curl $page_options --noproxy '*' --connect-to "::$2:" --url "$1" | head -c "$page_bytes"
}
