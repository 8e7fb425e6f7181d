/**
 * The `vault` format: the output of `vault operator raft snapshot save`. It is a gzipped tar archive that contains:
 *
 *   meta.json           metadata, including the size of the state
 *   state.bin           the entries, with plain-text keys and encrypted values
 *   SHA256SUMS          checksums of those two files
 *   SHA256SUMS.sealed   the same checksums, encrypted; Vault requires this file for a restore
 */
import { WITHOUT_OWNERS } from '../../backups/formats/dump-pass.ts';
import { createGzip } from 'node:zlib';
import { createHash, type Hash } from 'node:crypto';
import { z } from 'zod';
import { countOf } from '../../../contract/wording.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { countByPrefix, keyContent, queryKeyCounts } from '../../backups/contents/keys.ts';
import { faultCorrupt, type FoundFault } from '../../backups/core/fault.ts';
import { type FileFormat, notListed } from '../../backups/formats/format.ts';
import { levelVerified } from '../../backups/core/levels.ts';
import { describeOutsideSeal, SHAMIR_SEAL, STILL_SEALED } from '../../../contract/vault.ts';
import { EntrySplitter, LARGEST_ENTRY_BYTES } from '../../keys/vault/entries.ts';
import { VAULT_SNAPSHOT, VAULT_SNAPSHOT_MARK } from '../../keys/vault/open-snapshot.ts';
import { KEYRING, readSeal, SEAL_CONFIG, STORED_KEYS } from '../../keys/vault/seal.ts';
import { describeTarFault, readTarOrFault } from '../../backups/formats/tar/read-tar.ts';
import { withPlainFile } from '../../backups/commands/stock-command.ts';
import { readCompressed } from '../../backups/layers/read-compressed.ts';
import { RestoreFailed } from '../../backups/core/restored.ts';

const SUMMED = ['meta.json', 'state.bin'] as const;
const MEMBERS = [...SUMMED, 'SHA256SUMS', 'SHA256SUMS.sealed'];
/** Every Vault has an identity store, which writes these paths. */
const OF_IDENTITY_STORE = /^logical\/[^/]+\/(?:oidc_provider|oidc_tokens|packer|casesensitivity)(?:\/|$)/u;
const NO_SECRETS =
  'no secrets engine has any entry. Check that the snapshot is from the right Vault, and that its mounts exist';
const Meta = z.looseObject({ Size: z.int() });

function describeSealed({ core }: State): { reason: string; message: string } {
  const type = readSeal(core)?.type ?? SHAMIR_SEAL;
  const why =
    type === SHAMIR_SEAL ? 'that takes the unseal keys. A key ceremony opens it with them' : describeOutsideSeal(type);
  const message = `The Vault snapshot is complete and matches its checksums. Its values were not decrypted: ${why}.`;
  return { reason: STILL_SEALED, message };
}

export const vault: FileFormat = {
  title: () => VAULT_SNAPSHOT,
  marks: { bytes: VAULT_SNAPSHOT_MARK },
  content: keyContent({ group: 'path', item: 'sealed value' }),
  stockCommands: (places) => [
    { comment: 'This replaces all data in the Vault at VAULT_ADDR. The original unseal keys are required afterwards.' },
    ...withPlainFile(places, (file) => [{ run: ['vault', 'operator', 'raft', 'snapshot', 'restore', '-force', file] }]),
  ],
  ownLayer: 'gzip',
  async writeOut(path, { folder, name }, context) {
    await readCompressed(path, { unpackTo: `${folder}/${name}`, change: createGzip() }, context);
    return name;
  },

  async writeAllDatabases(path, file, context) {
    await readCompressed(path, { unpackTo: file, change: createGzip() }, context);
    return { ...WITHOUT_OWNERS, form: 'archive' };
  },

  async inspect(path, context) {
    const state = await readSnapshot(path, context);
    if ('fault' in state) return notListed(state);
    const entries = [...state.counts.values()].reduce((sum, count) => sum + count, 0);
    return {
      listed: {
        ...levelVerified('reading to the end', countOf(entries, 'sealed value', 'sealed values')),
        loss: state.hasSecrets ? undefined : NO_SECRETS,
      },
      intact: levelVerified('SHA256SUMS', "the Vault snapshot's checksums match"),
    };
  },

  async restore(path, context) {
    const state = await readSnapshot(path, context);
    if ('fault' in state) throw new RestoreFailed(state.detail, state.fault);
    const counted = { query: queryKeyCounts(state.counts), stop: async () => {} };
    const seal = readSeal(state.core);
    return seal !== null && context.isSealOpened?.(seal.id) === true
      ? {
          ...counted,
          detail: 'entries counted; the escrowed unseal keys have opened a Vault snapshot with the same seal',
        }
      : { ...counted, detail: 'entries counted, not restored into Vault', unproven: describeSealed(state) };
  },
};

async function readSnapshot(path: string, context: BackupContext): Promise<State | FoundFault> {
  const state = new State();
  const read = new Map<string, { hash: Hash; chunks: Buffer[] }>();
  const reading = await readTarOrFault(path, context, (name, size) => {
    if (!MEMBERS.includes(name)) return null;
    const member = { hash: createHash('sha256'), chunks: new Array<Buffer>() };
    read.set(name, member);
    return (chunk) => {
      member.hash.update(chunk);
      if (name === 'state.bin') state.take(chunk);
      else if (size <= LARGEST_ENTRY_BYTES) member.chunks.push(chunk);
    };
  });
  if ('fault' in reading) return reading;
  const fault = describeTarFault(reading);
  if (fault !== null) return fault;
  const missing = MEMBERS.find((name) => (reading.files.get(name) ?? 0) === 0);
  if (missing !== undefined)
    return faultCorrupt(`${missing} is missing from the snapshot, so Vault will not restore it`);
  const textOf = (name: string): string => Buffer.concat(read.get(name)?.chunks ?? []).toString('utf8');
  const sums = textOf('SHA256SUMS').split('\n');
  const changed = SUMMED.find((name) => !sums.includes(`${read.get(name)?.hash.digest('hex') ?? ''}  ${name}`));
  if (changed !== undefined)
    return faultCorrupt(`the Vault snapshot is corrupt: ${changed} does not match its checksum in SHA256SUMS`);
  if (
    Meta.safeParse(parseJson(textOf('meta.json'))).data?.Size !== reading.files.get('state.bin') ||
    !state.splitter.isWhole
  )
    return faultCorrupt('the Vault snapshot is corrupt: state.bin is incomplete or does not match meta.json');
  return state.core.has(KEYRING)
    ? state
    : faultCorrupt('the Vault snapshot has no keyring (core/keyring), so it cannot be decrypted');
}

/** Counts the entries of state.bin as it is streamed. */
class State {
  readonly counts = new Map<string, number>();
  /** The entries that describe the seal. */
  readonly core = new Map<string, Buffer>();
  readonly splitter = new EntrySplitter();
  hasSecrets = false;

  take(chunk: Buffer): void {
    for (const { path, value } of this.splitter.take(chunk)) {
      countByPrefix(this.counts, path);
      this.hasSecrets ||= path.startsWith('logical/') && !OF_IDENTITY_STORE.test(path);
      if ([KEYRING, SEAL_CONFIG, STORED_KEYS].includes(path)) this.core.set(path, value);
    }
  }
}
