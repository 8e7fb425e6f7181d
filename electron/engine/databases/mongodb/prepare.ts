/** Prepares a new MongoDB server for its restores. The programs are JavaScript for `shell` in `login.sh`. */
import type { DatabaseServer } from '../../../contract/snapshot.ts';

/** On first start, an image forks a temporary server. That of the official image only listens on the loopback address. */
export const PRINT_STATE = `
  const settings = ask({ getCmdLineOpts: 1 }).parsed;
  const isOfImage = (settings.net || {}).bindIp === "127.0.0.1" || /bitnami/.test(settings.config);
  say(args[0] === "true" && (settings.processManagement || {}).fork && isOfImage ? "f" : "t");`;

/**
 * A replica set takes no writes before it is initiated, which production did once, often manually. The server accepts the
 * first address that leads to itself. The administrator keeps the password that the image has given it. The other
 * accounts are merged as mongorestore does it, because no other command takes a password hash.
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
  const users = (stored.users || []).filter((user) => user._id !== "admin." + login);
  const roles = stored.roles || [];
  for (const user of users) {
    user.userId = UUID();
    for (const secret of Object.values(user.credentials))
      if (secret.iterationCount) secret.iterationCount = NumberInt(secret.iterationCount);
  }
  for (const [name, documents] of [["tempusers", users], ["temproles", roles]]) {
    attempt({ drop: name });
    if (documents.length > 0) ask({ insert: name, documents });
  }
  for (const user of users) attempt({ dropUser: user.user }, db.getSiblingDB(user.db));
  if (users.length + roles.length > 0)
    ask({ _mergeAuthzCollections: 1, tempUsersCollection: "admin.tempusers", tempRolesCollection: "admin.temproles", db: "" });
  for (const name of ["tempusers", "temproles"]) attempt({ drop: name });`;

/** Returns the two arguments of `PREPARE`, one a line. */
export function prepareMongoDb({ id, hosts = [id], port }: DatabaseServer, accounts: string): string {
  return `${JSON.stringify(hosts.map((host) => `${host}:${port}`))}\n${accounts}`;
}
