/** Parses the output of `read.sh`, for a snapshot and for a baseline. */
import { SHAMIR_SEAL } from '../../../contract/vault.ts';
import { type DatabaseReading, wholeServerItem } from '../core/database-reading.ts';
import type { ServerMeasurement } from '../measuring.ts';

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

export function parseVault(id: string, output: string): DatabaseReading | null {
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
export function parseMeasurement(output: string): ServerMeasurement | null {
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
