/** Redis and Valkey. A server is one data item, because a snapshot has all of its numbered databases. */
import type { DatabaseTarget } from '../../../contract/databases.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import type { DatabaseEngine } from '../engine.ts';
import type { ServerEngine } from '../server-engine.ts';
import { parseRedis } from './parse.ts';
import { statedFacts } from './stated-facts.ts';
import { REDIS_MEASURING } from './measuring.ts';
import { REDIS_LOGIN, connectRedis } from './connect.ts';
import type { StepAction } from '../../../contract/step.ts';
import { type LoadTarget, type ReplacedData, stagedFile, keptName, script } from '../core/load-target.ts';
import { requireEmpty } from '../core/require-empty.ts';

// Loads a snapshot into a running Redis or Valkey server. It takes twice the memory of the data.

const LOAD = scriptFile(new URL('./load.sh', import.meta.url));
const COUNT_DATABASES = `$BLACKSTART_CLIENT info keyspace | awk '/^db/ { n++ } END { if (NR) print n + 0 }'`;

function intoRedis(target: LoadTarget): StepAction[] {
  const { mode, fact } = target;
  const load: StepAction = {
    title: 'Load the snapshot into a staging server, keep the previous keys, replicate it and count the keys',
    run: target.client(script([LOAD], fact('new'), fact('kept')), true),
    stdin: stagedFile(target, 'data'),
    capture: keptName(target),
    on_failure: {
      left: `If the keys were already replaced, the previous ones are in ${fact('kept')}.rdb in the data directory.`,
    },
  };
  if (mode === 'replace') return [load];
  return [requireEmpty('The server has no keys', target.client(script([COUNT_DATABASES]))), load];
}

const describePutBack = ({ kept }: ReplacedData): string =>
  `stop the server, copy ${kept} over its snapshot (usually dump.rdb), and start it with appendonly off. If that was on, then run: CONFIG SET appendonly yes`;

const server: ServerEngine<DatabaseTarget<'redis'>> = {
  detect: {
    images: /^(?:redis(?:mod|-stack(?:-server)?)?|valkey|keydb)$/u,
    dataPaths: /^\/data\/?$/u,
    hasCommonPath: true,
    isAuxiliary: true,
    serverPrograms: /^(?:redis|valkey|keydb)(?:-stack)?-server$/u,
    clientPrograms: /^(?:redis|valkey)-cli$/u,
    units: /^(?:redis|valkey)(?:-server|-stack-server|-\d+)?$/u,
    relatedUnits: /^(?:redis|valkey)\b/u,
    clientSettings: /redis|valkey|\b6379\b/iu,
    variablePrefixes: ['REDIS', 'VALKEY'],
  },
  administrator: '',
  productOf: (text) => (/valkey/iu.test(text) ? 'valkey' : 'redis'),
  expect: (container) => ({ databases: [], facts: statedFacts(container) }),
  readScript: `${REDIS_LOGIN}\n${scriptFile(new URL('./read.sh', import.meta.url))}`,
  // The server overwrites its own arguments in memory, so a password among them cannot be read inside the container.
  needsCommand: true,
  parse: parseRedis,
  targetFor: ({ port }) => ({ redis: port || '0' }),
  stateCommand: () => ['redis-cli', 'echo', 't'],
  // Its accounts are in its configuration.
  prepareCommand: () => ['redis-cli'],
  prepare: () => '',
  versions: {
    variables: ['REDIS_VERSION', 'VALKEY_VERSION'],
    taggedImages: /^(?:redis|valkey)$/u,
    packages: /^(?:redis|valkey)(?:-server)?$/u,
    seriesLength: () => 2,
    rejectsNewerDumps: false,
  },
  directory: {
    paths: /^\/(?:data|bitnami\/(?:redis|valkey)(?:\/data)?|var\/lib\/(?:redis|valkey))\/?$/u,
  },
  copy: {
    mainFiles: 'append-only files',
    rate({ persistence, version }, files) {
      const has = (ending: string): boolean => files.some((name) => name.endsWith(ending));
      // With an append-only file, the server ignores the snapshot, which is also older.
      if (has('.aof') && (persistence === 'log' || version === null)) return 'better';
      return has('.rdb') && persistence !== 'log' && persistence !== 'unknown' ? 'worse' : null;
    },
  },
};

export const redis = {
  id: 'redis',
  family: 'Redis',
  formats: ['redis'],
  words: /^(?:redis|valkey)/u,
  connect: connectRedis,
  load: intoRedis,
  describePutBack,
  measuring: REDIS_MEASURING,
  loading: { describeInput: () => ({ data: 'the snapshot', others: [] }) },
  server,
} satisfies DatabaseEngine<DatabaseTarget<'redis'>>;
