#!/bin/bash
# Packs an unpacked folder, or one file, for the load actions. See ManualStaging.
# shellcheck disable=SC2154 # staging.ts sets attribute_options.
if [ -d "${BACKUP:?}" ]; then
  fact form folder
  top=$BACKUP
  find "$top"/ -mindepth 1 -maxdepth 1 -printf './%f\0' > members
else
  fact form files
  top=$(dirname -- "$BACKUP")
  printf './%s\0' "${BACKUP##*/}" > members
fi

printf %s "${USER_IDS:+$USER_IDS$'\n'}" > user-ids
printf %s "${GROUP_IDS:+$GROUP_IDS$'\n'}" > group-ids
new_id() {
  sed -n "s/^+$2 ://p" "$1-ids" | grep . || echo "$2"
}

find "$BACKUP" -type f -printf '%U %G\n' > owners
fact files "$(wc -l < owners)"
[ -s owners ] || stat -c '%u %g' "$BACKUP" > owners
read -r _ user group < <(sort owners | uniq -c | sort -n | tail -n 1)
fact main_owner "$(new_id user "$user")"

# A backup that does not record its top folder leaves it as the operator created it.
if [ "$top" != "$BACKUP" ] || [ "$(stat -c '%u %a' "$top")" = "$(id -u) 700" ]; then
  fact mode ''
else
  read -r user group mode < <(stat -c '%u %g %a' "$top")
  fact mode "$mode"
fi

if [ -n "${OWNER-}" ]; then
  fact owners place
elif [ "${HAS_OWNERS:?}" = true ]; then
  fact owners backup
else
  fact owners present
fi

# An interrupted transfer starts over.
fact transfer ''
fact restored ''

# With --acls, tar would write the account names of this computer instead of ids.
fact acl_option xattrs
tar -Pcvvvf /dev/null --xattrs --xattrs-include=security.capability "$BACKUP" > listing
if grep -q '^  x: ' listing; then
  echo 'Warning: file capabilities are not restored. If you trust the files, use setcap.' >&2
fi
options=(--numeric-owner "${attribute_options[@]}")
tar -Pcvvvf /dev/null "${options[@]}" "$BACKUP" > listing
if [ -n "${USER_IDS-}${GROUP_IDS-}" ] && grep -q '^  x: [0-9]* system.posix_acl_' listing; then
  echo "ACTION NEEDED: the ACLs in ${TARGET-} have production's ids, and some accounts have other ids now. Check them with getfacl." >&2
fi
if grep -q '^  x: ' listing; then
  fact attributes true
else
  fact attributes false
  options=(--numeric-owner)
fi

# The top folder must be writable, so that the restored files can be moved out of it.
tar -cf data "${options[@]}" --owner=":$(new_id user "$user")" --group=":$(new_id group "$group")" \
  --mode=u+rwx --no-recursion -C "$top" .
tar -rf data "${options[@]}" --owner-map=user-ids --group-map=group-ids -C "$top" --null -T - < members
