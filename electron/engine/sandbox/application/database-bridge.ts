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
import { logInAsRoot } from './mysql-login.ts';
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
