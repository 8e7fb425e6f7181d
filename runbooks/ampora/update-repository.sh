# update-repository.sh OBJECT_STORE REPOSITORY: keeps a copy of the kit's repository, then fetches what is newer.
set -euo pipefail
store=$1 repository=${2%/}

# A wrong address lists nothing and fails here; sync would report success.
aws s3 ls "${store%/}/archive/"
mkdir --parents -- "$repository"
kept=$(mktemp --directory -- "$repository.before-$(date --utc +%Y%m%dT%H%M%SZ)-XXX")
# Hard links need no room, and aws replaces a file instead of writing into it. Some disks have no hard links.
cp --archive --link -- "$repository/." "$kept" 2>/dev/null || cp --recursive --remove-destination -- "$repository/." "$kept"
echo "Kept a copy in $kept"
# archive.info and backup.info can change without changing their size.
aws s3 sync --exact-timestamps --no-progress "$store" "$repository"
