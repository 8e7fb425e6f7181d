/**
 * Exposes the temporary databases at their production addresses inside the application's network namespace. Any
 * password is accepted.
 */
import { chmodSync, readFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { SOCKET_PORT } from '../../databases/postgres/server/server.ts';
import { SqlSession } from '../../databases/postgres/server/sql-session.ts';
import { listenOn, readBytes } from './sockets.ts';
import type { IsolationSpec, RestoredDatabase } from './isolation-spec.ts';

/** Folders under `/run` where clients look for the `localhost` socket. */
export const SOCKET_FOLDERS = ['postgresql', 'mysqld'] as const;
/** The request codes for TLS and GSSAPI encryption. */
const ENCRYPTION_REQUESTS = [80_877_103, 80_877_104];
const LARGEST_START = 10_000;
/** A dump does not record which roles can log in. */
const LET_ROLES_IN = `DO $$ DECLARE name text; BEGIN
  FOR name IN SELECT rolname FROM pg_roles WHERE NOT rolcanlogin AND rolname !~ '^pg_' LOOP
    EXECUTE format('ALTER ROLE %I LOGIN', name);
  END LOOP; END $$`;

/** The working directory must be the spec's `folder`, because an absolute socket path may be too long. */
export async function bridgeDatabases({ postgres, mysql }: IsolationSpec): Promise<void> {
  for (const { server } of postgres) {
    const session = await SqlSession.open({ host: server, port: SOCKET_PORT, user: 'postgres', database: 'postgres' });
    await session.run(LET_ROLES_IN).finally(() => session.close());
  }
  for (const port of new Set(postgres.map((one) => one.port))) {
    const there = postgres.filter((one) => one.port === port);
    await serve(port, `postgresql/.s.PGSQL.${port}`, (client) => joinPostgres(client, there));
  }
  for (const { port, server } of mysql) {
    const path = /^socket="(.*)"$/mu.exec(readFileSync(server, 'utf8'))?.[1] ?? '';
    await serve(port, 'mysqld/mysqld.sock', (client) => joinTo(client, path, (socket) => logInAsRoot(client, socket)));
  }
}

async function serve(port: number, path: string, join: (client: Socket) => Promise<void>): Promise<void> {
  for (const at of [{ port }, { path }]) {
    const server = createServer({ noDelay: true }, (client) => {
      client.on('error', () => {});
      join(client).catch(() => client.destroy());
    });
    await listenOn(server, at);
  }
  // Containers run as different users. The parent folder remains inaccessible to other local users.
  chmodSync(dirname(path), 0o755);
  chmodSync(path, 0o777);
}

/** Each database has its own temporary server, even if they share one in production. */
async function joinPostgres(client: Socket, databases: readonly RestoredDatabase[]): Promise<void> {
  const head = await readBytes(client, 8);
  if (ENCRYPTION_REQUESTS.includes(head.readUInt32BE(4))) {
    client.write('N');
    return joinPostgres(client, databases);
  }
  const rest = await readBytes(client, Math.min(head.readUInt32BE(0) - 8, LARGEST_START));
  const fields = `\0${rest.toString('utf8')}`;
  const { server = '' } = databases.find(({ name }) => fields.includes(`\0database\0${name}\0`)) ?? databases[0] ?? {};
  return joinTo(client, join(server, `.s.PGSQL.${SOCKET_PORT}`), async (socket) => {
    socket.write(Buffer.concat([head, rest]));
  });
}

async function joinTo(client: Socket, path: string, begin: (server: Socket) => Promise<void>): Promise<void> {
  const server = connect(path).on('error', () => client.destroy());
  client.once('close', () => server.destroy());
  await begin(server);
  client.pipe(server).pipe(client);
}

const WITH_DATABASE = 0x8;
const TLS = 0x800;
const NAMES_PLUGIN = 0x8_0000;
const WITH_ATTRIBUTES = 0x10_0000;
const LONG_PASSWORDS = 0x20_0000;
/** Capability flags, maximum packet size, character set and filler. */
const FIXED_BYTES = 32;

/**
 * A single-database dump contains no users, so any login from the application is rewritten to the temporary server's
 * login. Relays the first packet in each direction.
 */
export async function logInAsRoot(client: Socket, server: Socket): Promise<void> {
  const greeting = await readPacket(server);
  // The flags follow the server version, the connection id and the first part of the challenge.
  const flagsAt = greeting.indexOf(0, 1) + 14;
  greeting.writeUInt16LE(greeting.readUInt16LE(flagsAt) & ~TLS, flagsAt);
  client.write(toPacket(greeting, 0));
  server.write(toPacket(withRootLogin(await readPacket(client)), 1));
}

function withRootLogin(answer: Buffer): Buffer {
  const flags = answer.readUInt32LE(0);
  const passwordAt = answer.indexOf(0, FIXED_BYTES) + 1;
  if (passwordAt === 0) throw new Error('The login packet is truncated before the user name.');
  const first = answer.readUInt8(passwordAt);
  const isLong = (flags & LONG_PASSWORDS) !== 0 && first === 0xfc;
  const databaseAt = passwordAt + (isLong ? 3 + answer.readUInt16LE(passwordAt + 1) : 1 + first);
  const databaseEnd = (flags & WITH_DATABASE) === 0 ? databaseAt : answer.indexOf(0, databaseAt) + 1;
  const fixed = Buffer.from(answer.subarray(0, FIXED_BYTES));
  fixed.writeUInt32LE((flags & ~WITH_ATTRIBUTES) >>> 0);
  const plugin = (flags & NAMES_PLUGIN) === 0 ? '' : 'mysql_native_password\0';
  return Buffer.concat([fixed, Buffer.from('root\0\0'), answer.subarray(databaseAt, databaseEnd), Buffer.from(plugin)]);
}

async function readPacket(socket: Socket): Promise<Buffer> {
  return readBytes(socket, (await readBytes(socket, 4)).readUIntLE(0, 3));
}

function toPacket(body: Buffer, number: number): Buffer {
  const head = Buffer.from([0, 0, 0, number]);
  head.writeUIntLE(body.length, 0, 3);
  return Buffer.concat([head, body]);
}
