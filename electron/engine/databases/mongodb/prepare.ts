/** Prepares a new MongoDB server for its restores. The programs are JavaScript for `shell` in `login.sh`. */
import type { DatabaseServer } from '../../../contract/snapshot.ts';

/** On first start, an image forks a temporary server. That of the official image only listens on the loopback address. */
export const PRINT_STATE = `
  const settings = ask({ getCmdLineOpts: 1 }).parsed;
  const isOfImage = (settings.net || {}).bindIp === "127.0.0.1" || /bitnami/.test(settings.config);
  say(args[0] === "true" && (settings.processManagement || {}).fork && isOfImage ? "f" : "t");`;

/**
 * A replica set takes no writes before it is initiated, which production did once, often manually. The server accepts the
 * first address that leads to itself. The administrator keeps the password that the image has given it.
 */
export const PREPARE = `
  const stored = JSON.parse(args[1] || "{}");
  const replication = ask({ getCmdLineOpts: 1 }).parsed.replication || {};
  const set = replication.replSet || replication.replSetName;
  const NOT_INITIATED = 94;
  for (const host of [].concat(stored.member || [], JSON.parse(args[0]), ""))
    if (set && attempt({ replSetGetStatus: 1 }).code === NOT_INITIATED)
      attempt({ replSetInitiate: host ? { _id: set, members: [{ _id: 0, host }] } : {} });
  for (let tries = 0; !ask({ isMaster: 1 }).ismaster; tries++) {
    if (tries === 300) throw new Error("The server did not become the primary of its replica set.");
    sleep(200);
  }
  const save = (collection, _id, change) => ask({ update: collection, updates: [{ q: { _id }, u: change, upsert: true }] });
  for (const role of stored.roles || []) save("system.roles", role._id, role);
  for (const user of stored.users || []) {
    if (user._id === "admin." + login) continue;
    for (const secret of Object.values(user.credentials))
      if (secret.iterationCount) secret.iterationCount = NumberInt(secret.iterationCount);
    save("system.version", "authSchema", { $setOnInsert: { currentVersion: NumberInt(5) } });
    save("system.users", user._id, { $set: user, $setOnInsert: { userId: UUID() } });
  }`;

/** Returns the two arguments of `PREPARE`, one a line. */
export function prepareMongoDb({ id, hosts = [id], port }: DatabaseServer, accounts: string): string {
  return `${JSON.stringify(hosts.map((host) => `${host}:${port}`))}\n${accounts}`;
}
