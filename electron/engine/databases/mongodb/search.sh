#!/bin/sh
# Follows session.sh. Searches the smallest collections first, and names the top-level fields.
shell '
  const deadline = Date.now() + args[0] * 1000;
  const pattern = new RegExp(args[1]);
  const all = [];
  for (const database of names()) {
    const on = db.getSiblingDB(database);
    for (const { name, type } of on.getCollectionInfos())
      if (type !== "view" && !name.startsWith("system.")) all.push({ database, name, size: Number(attempt({ count: name }, on).n) || 0 });
  }
  for (const { database, name } of all.sort((a, b) => a.size - b.size)) {
    const found = new Set();
    const cursor = db.getSiblingDB(database).getCollection(name).find();
    while (Date.now() < deadline && cursor.hasNext()) {
      const document = cursor.next();
      for (const field of Object.keys(document)) if (pattern.test(JSON.stringify(document[field]))) found.add(field);
    }
    for (const field of found) say(JSON.stringify([database, name, field]));
  }
  say(Date.now() < deadline ? "done" : "cut");' "$2" "$3"
