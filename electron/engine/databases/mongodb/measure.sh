#!/bin/sh
# Follows session.sh. Measures the server and the databases in the arguments, or else all. Prints one JSON object a line.
# shellcheck disable=SC2016 # The dollar signs are MongoDB's.
shell '
  const LISTED = 2000;
  const SAMPLED = 500;
  const maxTimeMS = 5000;
  const deadline = Date.now() + 60000;
  const emit = (line) => say(JSON.stringify(line));
  const documents = (reply) => (reply.ok ? reply.cursor.firstBatch : null);
  const secondsOf = ({ _id }) => (_id && _id.getTimestamp ? _id.getTimestamp().getTime() : Date.now()) / 1000;
  const hashOf = ({ _id }) => {
    const text = JSON.stringify([_id]);
    let hash = 0;
    for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ (hash >>> 15) ^ text.charCodeAt(at), 2654435761);
    return hash >>> 0;
  };
  const ascending = (a, b) => a - b;

  const latestDates = (on, name) => {
    const latest = (limit, projection) =>
      documents(attempt({ find: name, sort: { _id: -1 }, projection, limit, batchSize: limit, singleBatch: true, maxTimeMS }, on)) || [];
    const last = latest(1, {})[0] || {};
    const fields = Object.keys(last).filter((key) => /^[a-z_]+$/i.test(key) && last[key] && last[key].getTime);
    const named = (pattern) => fields.find((key) => pattern.test(key));
    const column = named(/^(date_?)?(creat|insert)/i) || named(/creat|insert|updat|modif|chang|edit|^(at|ts|timestamp)$/i) || "_id";
    const values = latest(LISTED, { [column]: 1 }).map((document) => document[column] || {});
    const dates = values.map((value) => (value.getTimestamp ? value.getTimestamp() : value)).filter((value) => value.getTime);
    return { column, seconds: dates.map((date) => Math.floor(date.getTime() / 1000) || 0) };
  };

  const measure = (on, { name, type, options }) => {
    if (Date.now() > deadline) return { name };
    const indexes = documents(attempt({ listIndexes: name, maxTimeMS }, on)) || [];
    const first = documents(attempt({ find: name, projection: { _id: 1 }, limit: LISTED, batchSize: LISTED, singleBatch: true, maxTimeMS }, on));
    const measured = { name, indexes: indexes.map((index) => index.name) };
    if (!first) return measured;
    measured.expires = indexes.concat(options || {}).some((entry) => entry.expireAfterSeconds !== undefined);
    measured.rows = first.length;
    measured.is_cut = first.length === LISTED;
    measured.hashes = first.map(hashOf).sort(ascending).slice(0, 16);
    if (type !== "timeseries") measured.dates = latestDates(on, name);
    let sample = first;
    if (measured.is_cut) {
      if (type === "timeseries") return measured;
      measured.estimate = Number(attempt({ count: name, maxTimeMS }, on).n);
      const pipeline = [{ $sample: { size: SAMPLED } }, { $project: { _id: 1 } }];
      sample = documents(attempt({ aggregate: name, pipeline, cursor: { batchSize: SAMPLED + 1 }, maxTimeMS }, on)) || [];
    }
    const times = sample.map(secondsOf).sort(ascending);
    measured.deciles = Array.from({ length: 11 }, (_, tenths) => times[Math.max(0, Math.ceil((times.length * tenths) / 10) - 1)]);
    return measured;
  };

  const wanted = args.filter((name) => name !== "");
  for (const database of names()) {
    if (wanted.length > 0 && !wanted.includes(database)) continue;
    const on = db.getSiblingDB(database);
    const line = { database, views: [], collections: [] };
    for (const entry of on.getCollectionInfos()) {
      if (entry.type === "view") line.views.push(entry.name);
      else if (!entry.name.startsWith("system.")) line.collections.push(measure(on, entry));
    }
    emit(line);
  }
  for (const user of admin.getCollection("system.users").find({}, { _id: 1 }).toArray()) emit({ account: user._id });
  const { security = {}, replication = {}, setParameter = {} } = ask({ getCmdLineOpts: 1 }).parsed;
  emit({ setting: "authorization", value: security.authorization, is_plain: true });
  emit({ setting: "replSetName", value: replication.replSet || replication.replSetName, is_plain: true });
  for (const setting of Object.keys(setParameter)) emit({ setting, value: String(setParameter[setting]) });
  emit({ now: Date.now() });
' "$@"
