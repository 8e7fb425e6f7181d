#!/bin/bash
# Verifies a mongodump archive or folder, and lists its collections. See ManualStaging.

# An archive announces its collections first, and ends each with a header whose field EOF is true. With a line break for
# each NUL, a header has its database on line 5, its collection on line 10, and the name of its third field on line 11.
list_archive() {
  tr '\0\n' '\n\3' < "$1" | grep -a -x -A 16 $'\2db' | awk '
    $0 == "\002db" { line = 0; field = "" }
    { line++ }
    line == 5 { name = $0 }
    line == 10 { name = name " " $0; sub(/ system\.buckets\./, " ", name) }
    line == 11 { field = $0 }
    field == "\010EOF" { has_data = 1 }
    field == "\010EOF" && line == 12 && $0 == "\001\022CRC" { ended[name] = 1 }
    field == "\002metadata" && !has_data {
      if (line == 11) announced[name] = 1
      if (/"viewOn"|"type":"view"/ && !/"timeseries"/) delete announced[name]
    }
    END {
      for (name in announced) {
        if (!(name in ended)) exit 1
        print name
      }
      exit !has_data
    }'
}

list_folder() {
  find -L "$1" -type f | while IFS= read -r file; do
    plain=${file%.gz}
    case $plain in
      *.bson)
        gzip -dcf < "$file" | client sh -c 'bsondump --quiet > /dev/null' || fail "$file is truncated, or bsondump failed."
        name=$(basename "$plain" .bson)
        [ "$name" = oplog ] || printf '%s %b\n' "$(basename "${file%/*}")" "${name//%/\\x}"
        ;;
      *.metadata.json)
        metadata=$(gzip -dcf < "$file")
        documents=${plain%.metadata.json}.bson
        [[ $metadata == *'}' ]] || fail "$file is truncated."
        [[ -e $documents || -e $documents.gz || $metadata =~ \"(view|viewOn|timeseries)\" ]] || fail "$documents is missing."
        ;;
    esac
  done
}

if [ -d "${BACKUP:?}" ]; then
  fact form folder
  list_folder "$BACKUP" > listed
  # mongorestore skips collections that are not in the folder of a database.
  if [ -n "$(find "$BACKUP" -maxdepth 1 -name '*.metadata.json*')" ]; then
    tar -chf data -C "${BACKUP%/*}"/ "./${BACKUP##*/}"
  else
    tar -chf data -C "$BACKUP" .
  fi
else
  fact form archive
  [ "$(tail -c 4 "$BACKUP" | od -An -tx1)" = ' ff ff ff ff' ] || fail 'The archive is truncated.'
  list_archive "$BACKUP" > listed || fail 'The archive is truncated.'
  ln -s "$BACKUP" data
fi

# This script cannot select entries, and those of other databases must not reach the target.
: > oplog.bson
if [ -s "$BACKUP/oplog.bson" ] || [ -s "$BACKUP/oplog.bson.gz" ] || grep -aqx ' oplog' listed; then
  echo 'Warning: this script does not replay the oplog. For the writes made during the dump, use mongorestore --oplogReplay.' >&2
fi

# Every server has data in its own databases and collections.
sed 's/ system\.buckets\./ /' listed | grep -avE '^(admin|config|local)? | system\.' > collections || fail 'The dump has no collections.'
fact databases "$(cut -d ' ' -f 1 collections | sort -u | paste -sd ' ')"
