# check-database-url.sh [USER]@HOST:PORT/DATABASE… < DATABASE_URL
# Prints the URL's address without the password, and fails unless it is one of the arguments.
set -euo pipefail
url=$(cat)
pattern='^([a-z]+)[a-z0-9+]*://([^:@]+).*@([^:/]+):?([0-9]*)/([^?;[:space:]]+)'
if ! [[ $url =~ $pattern ]]; then
  echo 'DATABASE_URL must have the form SCHEME://USER:PASSWORD@HOST[:PORT]/DATABASE.' >&2
  exit 1
fi
case ${BASH_REMATCH[1]} in
  postgres*) default_port=5432 ;;
  mysql* | mariadb*) default_port=3306 ;;
  *) default_port=1433 ;;
esac
user=${BASH_REMATCH[2]}
server=${BASH_REMATCH[3]}:${BASH_REMATCH[4]:-$default_port}/${BASH_REMATCH[5]}
echo "$user@$server"
for allowed; do
  if [[ $allowed == "$user@$server" || $allowed == "@$server" ]]; then exit 0; fi
done
echo 'DATABASE_URL names another server, account or database.' >&2
exit 1
