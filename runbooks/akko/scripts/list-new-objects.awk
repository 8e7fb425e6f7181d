# Usage: awk -v since=TIME -f list-new-objects.awk objects-before.txt
# Prints KIND/NAME for each object that was created at or after TIME. The columns are kind, name and creation time.
$3 >= substr(since, 1, 19) { print tolower($1) "/" $2 }
