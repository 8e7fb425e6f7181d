#!/bin/sh
# Follows login.sh. Names only the keyspace, because a key can be a secret.
shift 2

# Returns the next cursor, and what this page has shown.
page='
  local readers = { string = { "get" }, hash = { "hgetall" }, set = { "smembers" }, list = { "lrange", 0, -1 },
    zset = { "zrange", 0, -1 }, stream = { "xrange", "-", "+" } }
  local function has(value)
    if type(value) == "table" then
      for _, inner in ipairs(value) do if has(inner) then return true end end
    elseif type(value) == "string" then
      for index = 2, #ARGV do
        local edge = string.find(ARGV[index], ":") and "%x:" or "%d"
        if string.find(value, "%f[" .. edge .. ".]" .. string.gsub(ARGV[index], "%.", "%%.") .. "%f[^" .. edge .. "]") then return true end
      end
    end
    return false
  end
  local scanned, result = redis.call("scan", ARGV[1], "count", 1000), "none"
  for _, key in ipairs(scanned[2]) do
    local reader = readers[redis.call("type", key).ok]
    if not reader then result = "cut"
    elseif has(key) or has(redis.call(reader[1], key, unpack(reader, 2))) then return "0 found" end
  end
  return scanned[1] .. " " .. result'

keyspaces=$($BLACKSTART_CLIENT info keyspace) || exit
for number in $(printf '%s\n' "$keyspaces" | sed -n 's/^db\([0-9]*\):.*/\1/p'); do
  cursor=''
  while [ "$cursor" != 0 ]; do
    reply=$($BLACKSTART_CLIENT -n "$number" eval "$page" 0 "${cursor:-0}" "$@")
    cursor=${reply% *}
    case $reply in
      '0 found') echo "[\"db$number\", \"\", \"\"]" ;;
      [0-9]*' cut') echo cut ;;
      [0-9]*' none') ;;
      *) exit 0 ;;
    esac
  done
done
echo 'done'
