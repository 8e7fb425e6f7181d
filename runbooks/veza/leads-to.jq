# Whether a connection string names the database $db at the service $host of the namespace $ns.
test("(@|host=)\($host)([.]\($ns)([.]svc([.]cluster[.]local)?)?)?([:/&\\s]|$)") and test("(/|dbname=)\($db)([?&\\s]|$)")
