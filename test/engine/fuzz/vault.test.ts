import { gunzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { EntrySplitter, type VaultEntry } from '../../../electron/engine/keys/vault/entries.ts';
import { VaultFault } from '../../../electron/engine/keys/vault/faults.ts';
import { SnapshotReader } from '../../../electron/engine/keys/vault/read-snapshot.ts';
import { streamEntries } from '../../../electron/engine/keys/vault/stream-entries.ts';
import { chunksOf, damaged, fuzz, inFolder, readSample } from '../../support/fuzz.ts';

const SNAPSHOT = readSample('vault.snap');
const KEY = Buffer.from(readSample('vault-key.txt').toString(), 'base64');
const refusals = [VaultFault];

async function readToken(entries: AsyncIterable<VaultEntry>): Promise<string | undefined> {
  const reader = new SnapshotReader(entries);
  try {
    return (await reader.open(KEY, { path: 'secret/dns', field: 'token' }, 0)).value?.toString();
  } finally {
    await reader.close();
  }
}

const readFile = (bytes: Buffer): Promise<string | undefined> =>
  inFolder({ snapshot: bytes }, (folder) => readToken(streamEntries(`${folder}/snapshot`)));

describe('a Vault snapshot', () => {
  it('gives its secret', async () => expect(await readFile(SNAPSHOT)).toBe('made-up-token'));

  it.each([
    ['compressed', SNAPSHOT],
    ['plain', gunzipSync(SNAPSHOT)],
  ])('gives the right secret or a fault if it is %s and damaged', (_, sample) =>
    fuzz(damaged(sample), { rounds: 150, refusals }, async (bytes) =>
      expect(await readFile(bytes)).toBe('made-up-token'),
    ),
  );

  it('is split the same way at any chunk size, whatever its bytes', () => {
    const inputs = fc.tuple(damaged(gunzipSync(SNAPSHOT).subarray(1536, 9000)), fc.constantFrom(1, 7, 512));
    return fuzz(inputs, { rounds: 100 }, ([bytes, size]) => {
      const splitter = new EntrySplitter();
      const entries = [...chunksOf(bytes, size)].flatMap((chunk) => splitter.take(chunk));
      expect(entries).toEqual(new EntrySplitter().take(bytes));
    });
  });
});
