# Usage: kubectl get service NAME -o json | jq --arg type TYPE -f read-balancer-address.jq
# Prints the address, its form in a URL, and its DNS record type. TYPE applies to an IPv4 address.
.status.loadBalancer.ingress[0]
| .ip // .hostname
| if test(":") then [., "[\(.)]", "AAAA"]
  elif test("[a-z]") then [., ., "CNAME"]
  else [., ., $type]
  end
