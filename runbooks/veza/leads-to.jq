# Returns true if the connection string points to database $db on service $host in namespace $ns.
test("(@|host=)\($host)([.]\($ns)([.]svc([.]cluster[.]local)?)?)?([:/&\\s]|$)") and test("(/|dbname=)\($db)([?&\\s]|$)")
