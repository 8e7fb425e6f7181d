#!/bin/sh
# Removes devices and pipes from the fetched files. With the argument `true`, it also drops all extended attributes but
# the user's and the ACLs.
cd "${work:?}" || exit
find tree ! -type f ! -type d ! -type l -delete 2> errors || failed 'removing device files'
[ "$1" = true ] || exit 0
# Only tar can filter attributes on every host. Each file is removed once it has been copied.
set -- --numeric-owner --xattrs '--xattrs-include=user.*' '--xattrs-include=system.posix_acl_*'
remove filtered complete
mkdir filtered || exit
{ tar -cf - "$@" --sparse --remove-files tree && : > complete; } 2>> errors |
  tar -xpf - "$@" --warning=no-timestamp -C filtered 2>> errors || failed 'filtering the attributes'
[ -e complete ] || failed 'filtering the attributes'
mv -T filtered/tree tree
