/** A Compose project with one database of each engine. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseId } from '../../../../electron/contract/databases.ts';
import type { Host } from '../host.ts';
import { loadImage } from '../images.ts';

export const DEPOT_PASSWORD = 'made-up-password-of-the-depot';
export const DEPOT_PRODUCT = 'Storm lantern';

/** Like Rocket.Chat's, MongoDB is a replica set, and waits for a service that it does not declare as a dependency. */
const COMPOSE = `services:
  web:
    image: depot:1
    command: httpd -f -p 8080 -h /data
    stop_signal: SIGKILL
    ports: ['8080:8080']
    volumes: [site:/data]
  postgres:
    image: postgres:15
    environment: { POSTGRES_DB: orders, POSTGRES_PASSWORD: ${DEPOT_PASSWORD} }
    volumes: [postgres:/var/lib/postgresql/data]
  mariadb:
    image: mariadb:10.11
    environment: { MARIADB_DATABASE: stock, MARIADB_ROOT_PASSWORD: ${DEPOT_PASSWORD} }
    volumes: [mariadb:/var/lib/mysql]
  redis:
    image: redis:7
    command: redis-server --appendonly yes --requirepass ${DEPOT_PASSWORD}
    volumes: [carts:/data]
  mongo-key:
    image: mongo:4.2
    command: sh -c 'cd /data/db; echo madeupkey >new; chmod 600 new; mv new key'
    volumes: [mongo:/data/db]
  mongo:
    image: mongo:4.2
    command: sh -c 'until [ -e /data/db/key ]; do sleep 1; done; exec docker-entrypoint.sh mongod --replSet rs0 --keyFile /data/db/key'
    stop_signal: SIGKILL
    environment: { MONGO_INITDB_ROOT_USERNAME: root, MONGO_INITDB_ROOT_PASSWORD: ${DEPOT_PASSWORD} }
    volumes: [mongo:/data/db]
volumes: { site: {}, postgres: {}, mariadb: {}, carts: {}, mongo: {} }
`;

const inside = (service: string): string => `docker exec depot-${service}-1`;
const MONGO_ROOT = `-u root -p ${DEPOT_PASSWORD} --authenticationDatabase admin`;
const MONGO = `${inside('mongo')} mongo --quiet -u chat -p ${DEPOT_PASSWORD} chat --eval`;
const REDIS = `${inside('redis')} redis-cli --no-auth-warning -a ${DEPOT_PASSWORD}`;
const SQLITE = `${inside('web')} sqlite3 /data/notes.sqlite3`;

const withSql = (client: string) => ({
  add: (item: string) =>
    `${client} "CREATE TABLE IF NOT EXISTS items(name text); INSERT INTO items VALUES ('${item}')"`,
  count: `${client} 'SELECT count(*) FROM items'`,
});

/** Vault needs its custodians, and has a site of its own. */
export const DEPOT_ENGINES = DatabaseId.exclude(['vault']).options;

const DATABASES: Record<
  (typeof DEPOT_ENGINES)[number],
  { add(item: string): string; count: string; file: string; dump: string }
> = {
  postgres: {
    ...withSql(`${inside('postgres')} psql -U postgres orders -Atc`),
    file: 'orders.dump',
    dump: `${inside('postgres')} pg_dump -U postgres -Fc orders`,
  },
  mysql: {
    ...withSql(`${inside('mariadb')} mariadb -p${DEPOT_PASSWORD} stock -BNe`),
    file: 'stock.sql',
    dump: `${inside('mariadb')} mariadb-dump -p${DEPOT_PASSWORD} stock`,
  },
  sqlite: {
    ...withSql(SQLITE),
    file: 'notes.sqlite3',
    dump: `${SQLITE} '.backup /tmp/copy'; ${inside('web')} cat /tmp/copy`,
  },
  redis: {
    add: (item) => `${REDIS} set ${item} 1`,
    count: `${REDIS} dbsize`,
    file: 'carts.tar.gz',
    dump: `${REDIS} save >&2; ${inside('redis')} tar -cz dump.rdb`,
  },
  mongodb: {
    add: (item) => `${MONGO} 'db.items.insertOne({name: "${item}"}, {j: true})'`,
    count: `${MONGO} 'db.items.countDocuments({})'`,
    file: 'chat.archive',
    dump: `${inside('mongo')} mongodump ${MONGO_ROOT} --db chat --archive`,
  },
};

export async function installDepot(host: Host): Promise<void> {
  for (const image of ['postgres', 'mariadb', 'redis', 'mongo'] as const) await loadImage(host, image);
  await host.write('/srv/depot/compose.yaml', COMPOSE);
  const setUp = `rs.initiate({_id: "rs0", members: [{_id: 0, host: "mongo:27017"}]});
    assert.soon(() => db.isMaster().ismaster); db.createUser({user: "chat", pwd: "${DEPOT_PASSWORD}", roles: ["readWrite"]})`;
  await host.run(`cd /srv/depot; docker tag redis:7 depot:1; docker compose up --detach
    ready() { for try in $(seq 180); do "$@" && return; sleep 1; done; docker compose logs --tail 9 >&2; return 1; }
    ready ${inside('postgres')} pg_isready -h postgres
    ready ${inside('mariadb')} nc mariadb 3306 -e true
    ready ${inside('mongo')} nc mongo 27017 -e true
    ${inside('mongo')} mongo ${MONGO_ROOT} chat --eval '${setUp}'
    ${SQLITE} 'PRAGMA journal_mode=wal'
    ${inside('web')} sh -c 'echo "<p>${DEPOT_PRODUCT}</p>" >index.html'`);
}

export async function addItem(host: Host, item: string): Promise<void> {
  await host.run(DEPOT_ENGINES.map((id) => DATABASES[id].add(item)).join('\n'));
}

/** Returns one line for each engine. */
export const countItems = (host: Host): Promise<string> =>
  host.run(DEPOT_ENGINES.map((id) => `echo ${id} "$(${DATABASES[id].count} 2>&1)"`).join('\n'));

/** The backup of the site leaves its database out. Returns the paths of the dumps. */
export async function backUpDepot(host: Host, folder: string): Promise<string[]> {
  mkdirSync(folder, { recursive: true });
  const pathOf = (file: string): string =>
    join(folder, file.replace('.', `-${new Date().toISOString().slice(0, 10)}.`));
  const dumps = Object.values(DATABASES);
  for (const { file, dump } of dumps) await host.run(dump, { outputFile: pathOf(file) });
  await host.run(`${inside('web')} tar -cz index.html`, { outputFile: pathOf('site.tar.gz') });
  return dumps.map(({ file }) => pathOf(file));
}
