#!/bin/sh
# Follows session.sh. Prints one JSON object.
shell '
  const settings = ask({ getCmdLineOpts: 1 }).parsed;
  const state = ask({ isMaster: 1 });
  const members = [].concat(state.hosts || [], state.passives || [], state.arbiters || []);
  const isAlone = state.ismaster && members.length < 2 && !settings.sharding;
  const all = (name) => (isAlone ? admin.getCollection(name).find({}, { userId: 0 }).sort({ _id: 1 }).toArray() : []);
  const databases = [];
  for (const name of isAlone ? names() : []) {
    const stats = ask({ dbStats: 1 }, db.getSiblingDB(name));
    if (Number(stats.objects) > 0) databases.push({ name, size: Math.round(Number(stats.dataSize)) });
  }
  say(JSON.stringify({
    version: ask({ buildInfo: 1 }).version,
    login,
    port: (settings.net || {}).port,
    directory: (settings.storage || {}).dbPath,
    member: state.me,
    databases,
    users: all("system.users"),
    roles: all("system.roles"),
  }));
'
