# add-settings.sh KIT_SETTINGS DATA_FOLDER: on Debian, PostgreSQL's settings are not in the backup.
set -euo pipefail
shopt -s nullglob
for file in "$1"/*; do [ -e "$2/${file##*/}" ] || cp -rLv --no-preserve=mode -- "$file" "$2/"; done
ls -- "$2/postgresql.conf" "$2/pg_hba.conf"
mkdir -p -- "$2/conf.d"
touch -- "$2/pg_ident.conf"
# With its old paths, PostgreSQL would start on the old server's files.
sed -i -E 's/^\s*(data_directory|hba_file|ident_file|external_pid_file)\b/# &/I' -- "$2/postgresql.conf" "$2"/conf.d/*.conf
