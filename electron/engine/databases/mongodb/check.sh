#!/bin/sh
# Follows session.sh. Validates every collection with its indexes.
shell '
  for (const database of names()) {
    const on = db.getSiblingDB(database);
    for (const { name } of on.getCollectionInfos({ type: "collection" })) {
      if (/^system[.](?!buckets)/.test(name)) continue;
      const reply = ask({ validate: name }, on);
      say(reply.valid ? "ok" : "corrupt " + database + "." + name);
    }
  }
  say("done");'
