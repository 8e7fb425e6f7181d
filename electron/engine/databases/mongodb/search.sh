#!/bin/sh
# Follows session.sh. Names the top-level fields.
shell '
  const pattern = new RegExp(args[0]);
  const all = [];
  for (const database of names()) {
    const on = db.getSiblingDB(database);
    for (const { name, type } of on.getCollectionInfos())
      if (type !== "view" && !name.startsWith("system.")) all.push({ database, name });
  }
  for (const { database, name } of all) {
    const found = new Set();
    const cursor = db.getSiblingDB(database).getCollection(name).find();
    while (cursor.hasNext()) {
      const document = cursor.next();
      for (const field of Object.keys(document)) if (pattern.test(JSON.stringify(document[field]))) found.add(field);
    }
    for (const field of found) say(JSON.stringify([database, name, field]));
  }
  say("done");' "$2"
