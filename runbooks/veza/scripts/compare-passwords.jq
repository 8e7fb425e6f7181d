# Usage: jq -Rsr --rawfile new NEW_CONNECTION_STRING_FILE -f compare-passwords.jq < OLD_CONNECTION_STRING
# Prints "new" or "used before". A string without a password is compared as a whole.
def password: capture("(://[^:@/]*:(?=[^@/]*@)|password=)(?<p>[^@&\\s]+)").p // .;

if password == ($new | password) then "used before" else "new" end
