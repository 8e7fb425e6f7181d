#!/bin/sh
# Writes the listing of the fetched files, and prints the kinds of their extended attributes.
cd "${work:?}" || exit
find tree -printf '%y %U %G %m %s %T@ %C@ %P\0%l\0' > listing 2> errors || failed 'listing the files'
# With this output file, tar reads no content.
tar -cvvvf /dev/null --xattrs '--xattrs-include=*' tree > attributes 2> errors || failed 'listing the attributes'
sed -n 's/^  x: [0-9]* /Attribute: /p' attributes | sed 's/^Attribute: user\..*/Attribute: user/' | sort -u
