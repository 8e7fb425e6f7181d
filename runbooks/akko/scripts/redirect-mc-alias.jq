# Usage: jq --arg target ALIAS/BUCKET --arg tunnel SERVICE --arg port PORT -f redirect-mc-alias.jq config.json
# Points the alias at the local end of the tunnel. If SERVICE is empty, the alias keeps its URL.
.aliases[$target | split("/")[0]] |=
  if . == null then error("no alias")
  elif $tunnel == "" then .
  else .url = "http://127.0.0.1:\($port)"
  end
