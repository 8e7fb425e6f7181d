# Usage: jq -Rs --arg host SERVICE --arg ns NAMESPACE --arg db DATABASE -f match-database-url.jq < CONNECTION_STRING
# Prints true if the connection string points to that database on that service.
test("(@|host=)\($host)([.]\($ns)([.]svc([.]cluster[.]local)?)?)?([:/&\\s]|$)")
and test("(/|dbname=)\($db)([?&\\s]|$)")
