#!/bin/sh
# Reads the downloaded archive to its end, and only then extracts it. Arguments: the command that decompresses stdin.
lock
cd "${work:?}" || exit
: > errors
rm -f complete
content() {
  "$@" < archive 2>> errors && : > complete
}
# A warning can mean that tar has skipped a member, or an attribute.
require_success() {
  rm complete 2>> errors || failed "$1"
  sed -i "/Removing leading \`\/*' from/d" errors
  [ ! -s errors ] || failed "$1"
}

content "$@" | tar -tvv -f - --block-number --ignore-zeros --numeric-owner --acls --xattrs '--xattrs-include=*' \
  > listing 2>> errors || failed 'reading the archive'
require_success 'reading the archive'
[ "$(tail -n 3 listing | grep -c '^block [0-9]*: \*\* Block of NULs')" -ge 2 ] ||
  unable 'its copy has no end-of-archive marker'
! grep -Eq '^block [0-9]+: (M|d[^ ]+ +[0-9/]+ +[1-9])' listing ||
  unable 'the archive may depend on earlier ones'
! grep -Eq '^  a: .*(mask|default):' listing || unable "the archive's ACLs name accounts of the old host"
echo "Capable: $(grep -Ec '^  x: [0-9]+ security\.capability$' listing)"
need_space $(($(tail -n 1 listing | tr -dc 0-9) * 512 + $(wc -l < listing) * 4096))

# In an empty folder, GNU tar refuses names with `..`, and creates links that lead outside only after all other members.
remove tree
mkdir tree || exit
content "$@" | tar -xp -f - -C tree --ignore-zeros --numeric-owner --delay-directory-restore --warning=no-timestamp \
  --xattrs '--xattrs-include=user.*' '--xattrs-include=system.posix_acl_*' 2>> errors &
follow $! 0 || failed 'the extraction'
require_success 'the extraction'
