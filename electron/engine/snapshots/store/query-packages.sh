#!/bin/sh
# Prints "manager NAME", and "package NAME VERSION" for each installed package that $wanted lists.
# A renamed package provides its old name.
# shellcheck disable=SC2154 # The caller sets $wanted.
if [ -s /var/lib/dpkg/status ]; then
  echo manager dpkg
  dpkg-query -W -f '${db:Status-Status} ${Version} ${Package}, ${Provides}\n' | awk -v wanted=" $wanted " '
    $1 == "installed" {
      for (i = 3; i <= NF; i++) {
        name = $i
        sub(/,$/, "", name)
        if (name != "" && index(wanted, " " name " ")) print "package", name, $2
      }
    }'
elif command -v rpm >/dev/null; then
  echo manager rpm
  for name in $wanted; do
    version=$(rpm -q --whatprovides --queryformat '%{VERSION} ' -- "$name") && echo "package $name $version"
  done
fi
