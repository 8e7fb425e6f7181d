/** HashiCorp Vault and OpenBao. A server is one data item, which a Raft snapshot or a copy of its folder restores. */
import type { DatabaseTarget } from '../../../contract/databases.ts';
import type { StepAction } from '../../../contract/step.ts';
import { SHAMIR_SEAL } from '../../../contract/vault.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { runsInContainer } from '../core/connect.ts';
import { keptName, type LoadTarget, script, stagedFile } from '../core/load-target.ts';
import { requireEmpty } from '../core/require-empty.ts';
import type { DatabaseEngine } from '../engine.ts';
import type { ServerEngine } from '../server-engine.ts';
import { type DatabaseReading, wholeServerItem } from '../core/database-reading.ts';
import type { ServerMeasurement } from '../measuring.ts';

// Parses the output of `read.sh`, for a snapshot and for a baseline.

/** Other backends keep the data in another server, which needs its own backup. */
const OWN_STORAGE = ['raft', 'file'];

/** A rebuilt server has the same cluster id only if it has production's data. */
const SETTINGS = { sealed: 'sealed', type: 'seal', cluster_id: 'cluster id', storage_type: 'storage' };

function readFacts(output: string): Map<string | undefined, string | undefined> | null {
  const facts = new Map([...output.matchAll(/^(\w+):(.{1,500})$/gmu)].map(([, name, value]) => [name, value]));
  const isComplete =
    facts.has('version') && /^\d{1,5}$/u.test(facts.get('port') ?? '') && /^\d+$/u.test(facts.get('now') ?? '');
  return isComplete ? facts : null;
}

function parseVault(id: string, output: string): DatabaseReading | null {
  const facts = readFacts(output);
  if (facts === null) return null;
  const storage = facts.get('storage_type') ?? '';
  const hasData = OWN_STORAGE.includes(storage);
  const type = facts.get('type') ?? SHAMIR_SEAL;
  // An unsealed server names the type of its recovery keys instead.
  const hasUnnamedSeal = facts.get('recovery_seal') === 'true' && type === SHAMIR_SEAL;
  const directory = facts.get('path');
  return {
    server: {
      id,
      engine: facts.get('client') === 'bao' ? 'openbao' : 'vault',
      version: facts.get('version') ?? null,
      administrator: '',
      port: Number(facts.get('port')),
      available_extensions: [],
      databases: [],
      accounts: [],
      persistence: hasData ? 'log' : 'none',
      ...(hasData && directory?.startsWith('/') === true && { data_directory: directory.replace(/(?<=.)\/+$/u, '') }),
      seal: hasUnnamedSeal ? 'automatic' : type,
    },
    accounts: { sql: '', hashes: {} },
    data: hasData ? [wholeServerItem(id)] : [],
  };
}

/** Without a token, Vault tells nothing about its secrets. */
function parseMeasurement(output: string): ServerMeasurement | null {
  const facts = readFacts(output);
  if (facts === null) return null;
  const settings = Object.entries(SETTINGS).flatMap(([fact, name]) => {
    const value = facts.get(fact);
    return value === undefined ? [] : { name, value, is_digest: false, is_persisted: false };
  });
  return {
    at: (Number(facts.get('now')) + 1) * 1000,
    databases: new Map([['', { tables: [], objects: [] }]]),
    accounts: [],
    settings,
  };
}

type VaultTarget = DatabaseTarget<'vault'>;

const LOGIN = scriptFile(new URL('./login.sh', import.meta.url));
const READ = `${LOGIN}\n${scriptFile(new URL('./read.sh', import.meta.url))}`;
const LOAD = scriptFile(new URL('./load.sh', import.meta.url));
const UNSEAL = scriptFile(new URL('./unseal.sh', import.meta.url));

/** Either name of the client stands for the one that is installed. A script of this engine can use the login's functions. */
const RUN = `case $1 in
vault | bao) shift; exec "$BLACKSTART_CLIENT" "$@" ;;
with-login) script=$2; shift 2; eval "$script" ;;
*) exec "$@" ;;
esac`;
const withLogin = (lines: string, ...values: string[]): string[] => ['with-login', lines, ...values];

export const UNSEAL_KEY = 'vault_unseal_key';

const connect: DatabaseEngine<VaultTarget>['connect'] = ({ vault: port, password }, setting) => {
  const token = password === undefined ? {} : { VAULT_TOKEN: { secret: password } };
  // A container that was never asked may have another port in its configuration.
  const isAssumed = Number(port) === 0 && runsInContainer(setting);
  const login = script([`BLACKSTART_PORT=$1\nshift\n${LOGIN}\n${RUN}`], isAssumed ? '' : String(port));
  return {
    title: `Vault on port ${port}`,
    fields: { port: String(port) },
    takes: ([program]) => program === 'vault' || program === 'bao',
    enter: (command) => ({ ...command, argv: [...login, ...command.argv], env: { ...token, ...command.env } }),
    test: { run: ['echo', 'answers'], verify: [{ stdout: { contains: 'answers' } }] },
  };
};

function load(target: LoadTarget): StepAction[] {
  const restore: StepAction = {
    title: 'Initialise a new server or keep its data, and restore the snapshot',
    run: target.client(withLogin(LOAD, target.fact('kept')), true),
    stdin: stagedFile(target, 'data'),
    capture: keptName(target),
    on_failure: { left: 'Vault may be initialised with throwaway keys. A retry continues with them.' },
  };
  if (target.mode === 'replace') return [restore];
  const countData = withLogin('[ "$(status | field initialized)" = true ] && echo 1 || echo 0');
  return [requireEmpty('The server is not initialised', target.client(countData)), restore];
}

const server: ServerEngine<VaultTarget> = {
  detect: {
    images: /^(?:vault(?:-enterprise)?|openbao(?:-ubi)?)$/u,
    dataPaths: /^\/(?:vault|openbao)\/(?:file|data|raft)\/?$/u,
    isAuxiliary: true,
    serverPrograms: /^(?:vault|bao)$/u,
    clientPrograms: /^(?:vault|bao)$/u,
    units: /^(?:vault|openbao)$/u,
    clientSettings: /\b(?:VAULT|BAO)_ADDR\b|\b8200\b/u,
    variablePrefixes: [],
  },
  administrator: '',
  productOf: (text) => (/bao/iu.test(text) ? 'openbao' : 'vault'),
  expect({ command }) {
    // The same program is also an agent, a proxy and a development server.
    const keepsNothing = command.some((word) => /(?:^|\s)(?:agent|proxy|-dev)(?:\s|$)/u.test(word));
    return { databases: [], facts: keepsNothing ? { persistence: 'none' } : {} };
  },
  readScript: READ,
  parse: parseVault,
  targetFor: ({ port, seal = SHAMIR_SEAL }) => ({
    vault: port || '0',
    ...(seal === SHAMIR_SEAL ? { unseal_key: UNSEAL_KEY } : { seal }),
  }),
  stateCommand: () => ['echo', 't'],
  // Its accounts are in its data.
  prepareCommand: () => ['true'],
  prepare: () => '',
  unlock: ({ unseal_key: secret }) => (secret === undefined ? null : { secret, command: withLogin(UNSEAL) }),
  versions: {
    variables: [],
    taggedImages: /^(?:vault|openbao)$/u,
    packages: /^(?:vault|openbao)$/u,
    seriesLength: () => 2,
    rejectsNewerDumps: false,
  },
  directory: {
    paths: /^\/(?:(?:vault|openbao)\/(?:file|data|raft)|(?:opt|var\/lib)\/(?:vault|openbao)(?:\/data)?)\/?$/u,
  },
  copy: {
    mainFiles: 'vault.db or the keyring',
    // A copy of a running server's files can be inconsistent.
    rate: (_, files) => (files.some((name) => /(?:^|\/)(?:vault\.db|_keyring)$/u.test(name)) ? 'worse' : null),
  },
};

export const vault = {
  id: 'vault',
  family: 'Vault',
  formats: ['vault'],
  words: /^(?:vault|bao)$/u,
  connect,
  load,
  describePutBack: ({ kept }) => `run: vault operator raft snapshot restore -force ${kept}`,
  measuring: {
    kind: 'server',
    units: { group: 'path', item: 'sealed value' },
    hasImplicitTables: true,
    isOpaque: true,
    script: READ,
    parse: parseMeasurement,
    isRestored: () => true,
  },
  loading: { describeInput: () => ({ data: 'the snapshot', others: [] }) },
  server,
} satisfies DatabaseEngine<VaultTarget>;
