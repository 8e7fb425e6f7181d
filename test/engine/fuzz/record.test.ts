import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { ZipFile } from 'yazl';
import { EngineError } from '../../../electron/contract/errors.ts';
import { openNote, parseVerifier, signerFromSeed, signNote } from '../../../electron/engine/base/signed-note/note.ts';
import {
  checkSignature,
  readPublicKey,
  readSignedText,
} from '../../../electron/engine/audit-log/verify/signed-text.ts';
import { verifyBundle } from '../../../electron/engine/audit-log/verify/verify-bundle.ts';
import { unzip } from '../../support/audit-pack.ts';
import { damaged, fuzz, oneDamaged } from '../../support/fuzz.ts';

const WORDS = ['\n\n', '— ', '+', '=', '"', '{', '[', '\\', '../'];

describe('a corrupt signed note', () => {
  const signer = signerFromSeed('harbour', Buffer.alloc(32, 1));
  const other = signerFromSeed('quay', Buffer.alloc(32, 2));
  const text = 'blackstart/sample/v1\n7\n\nnaïve\n';
  const notes = damaged(Buffer.from(signNote(text, [signer, other])), WORDS);

  it('opens only with the text that was signed', () =>
    fuzz(notes, { rounds: 300, refusals: [EngineError] }, (note) => {
      expect(openNote(note, [parseVerifier(signer.vkey)]).text).toBe(text);
    }));

  it('passes the verifier only with the text that was signed', () => {
    const key = readPublicKey(signer.vkey);
    if (key === null) throw new Error('broken sample');
    return fuzz(notes, { rounds: 300 }, (note) => {
      const signed = readSignedText(note);
      if (signed !== null && checkSignature(signed, key) === 'good') expect(signed.text).toBe(text);
    });
  });

  it('does not verify with a corrupt key', () =>
    fuzz(damaged(Buffer.from(signer.vkey), WORDS), { rounds: 200, refusals: [EngineError] }, (vkey) => {
      readPublicKey(vkey.toString());
      expect(parseVerifier(vkey.toString()).publicKey).toBe(parseVerifier(signer.vkey).publicKey);
    }));
});

function zipOf(files: ReadonlyMap<string, Buffer>): Promise<Buffer> {
  const zip = new ZipFile();
  for (const [name, bytes] of files) zip.addBuffer(bytes, name, { compress: false });
  zip.end();
  return buffer(zip.outputStream);
}

describe('a corrupt bundle verifies only if its files are intact', async () => {
  const sample = fileURLToPath(new URL('../../fixtures/evidence.zip', import.meta.url));
  const files = await unzip(sample);
  const folder = mkdtempSync(join(tmpdir(), 'fuzz-'));
  afterAll(() => rmSync(folder, { recursive: true }));

  /** Signed notes ignore signatures from unknown keys, so only the manifest's text is compared. */
  const signed = (all: Map<string, Buffer>) => ({
    ...Object.fromEntries(all),
    MANIFEST: readSignedText(all.get('MANIFEST') ?? Buffer.alloc(0))?.text,
  });

  /** @returns the bundle's files, or null if verification fails */
  async function verified(bytes: Buffer): Promise<Map<string, Buffer> | null> {
    const path = join(folder, 'evidence.zip');
    writeFileSync(path, bytes);
    const { ok, problems } = await verifyBundle(path);
    expect(problems.length === 0).toBe(ok);
    return ok ? unzip(path) : null;
  }

  it('in its zip', async () => {
    // Repack the bundle to remove the seal, which would otherwise catch every change immediately.
    const unsealed = await zipOf(files);
    expect(await verified(unsealed)).toEqual(files);
    await fuzz(oneDamaged([readFileSync(sample), unsealed].entries()), { rounds: 40 }, async ([, bytes]) => {
      expect(signed((await verified(bytes)) ?? files)).toEqual(signed(files));
    });
  });

  it('in one of its files', () =>
    fuzz(oneDamaged(files, WORDS), { rounds: 40 }, async ([name, bytes]) => {
      const found = await verified(await zipOf(new Map([...files, [name, bytes]])));
      expect(signed(found ?? files)).toEqual(signed(files));
    }));
});
