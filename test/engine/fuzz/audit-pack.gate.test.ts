import { hash } from 'node:crypto';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { addPageSignature } from '../../../electron/engine/reports/signed-pages/signed-page.ts';
import { signNote } from '../../../electron/engine/base/signed-note/note.ts';
import { inspectFile } from '../../../electron/verifier/inspect-file.ts';
import { formatManifest, parseManifest } from '../../../electron/verifier/manifest.ts';
import { openSelfSignedNote } from '../../../electron/verifier/signed-note.ts';
import { decideVerdict } from '../../../electron/verifier/verdict.ts';
import { FINGERPRINT, PAGES, SENDER, signPack, unzip, zipOf } from '../../support/audit-pack.ts';
import { damaged, fuzz, inFolder, STRAY_VALUE } from '../../support/fuzz.ts';

const PACK = signPack(PAGES);
const NOTE = Buffer.from(PACK[0]?.[1] ?? '');
const WORDS = ['\n\n', '— ', 'key ', '../', '\\', 'PK\x03\x04', 'PK\x01\x02', 'PK\x05\x06', 'PK\x06\x06', 'MANIFEST'];

async function isVerified(bytes: Buffer, name: string): Promise<boolean> {
  const { ok, problems } = decideVerdict(await inspectFile(new Blob([new Uint8Array(bytes)]), name), [FINGERPRINT]);
  expect(ok).toBe(problems.length === 0);
  for (const { message } of problems) expect(message).not.toMatch(STRAY_VALUE);
  return ok;
}

describe('a mutated audit pack', () => {
  it('has a valid manifest signature only if no byte changed', () =>
    fuzz(damaged(NOTE, WORDS), { rounds: 200 }, (note) => {
      expect(openSelfSignedNote(note) !== null).toBe(note.equals(NOTE));
    }));

  it('has a manifest that is read exactly as written, with safe paths', () =>
    fuzz(damaged(NOTE.subarray(0, NOTE.indexOf('\n\n') + 1), WORDS), { rounds: 500 }, (text) => {
      const manifest = parseManifest(text.toString());
      if (manifest === null) return;
      expect(formatManifest(manifest)).toBe(text.toString());
      for (const { path } of manifest.files) expect(path).not.toMatch(/\.\.|\\|^\/|[A-Z]/u);
    }));

  it.each([false, true])('is verified only if another zip reader gets the signed files (zip64: %s)', async (zip64) => {
    const zip = await zipOf(PACK, { zip64 });
    const signed = new Map(PACK.map(([path, content]) => [path, Buffer.from(content)]));
    expect(await isVerified(zip, 'pack.zip')).toBe(true);
    await fuzz(damaged(zip, WORDS), { rounds: 150 }, async (bytes) => {
      if (!(await isVerified(bytes, 'pack.zip'))) return;
      // The other reader may reject a field that the verifier does not use. An auditor then sees no file at all.
      const files = await inFolder({ 'pack.zip': bytes }, (folder) =>
        unzip(join(folder, 'pack.zip')).catch(() => null),
      );
      if (files !== null) expect(files).toEqual(signed);
    });
  });
});

it('verifies a mutated report only if no byte changed', async () => {
  const content = '<!doctype html>\n<h1>Prüfung</h1>\n';
  const statement = `blackstart/page/v1\ntitle Prüfung\nsha256 ${hash('sha256', content)}\nat 2027-01-04T09:00:00.000Z\nkey ${SENDER.vkey}\n`;
  const page = Buffer.from(addPageSignature({ content, note: signNote(statement, [SENDER]) }));
  expect(await isVerified(page, 'report.html')).toBe(true);
  await fuzz(damaged(page, [' -->\n', '<!-- blackstart-signature ']), { rounds: 150 }, async (bytes) => {
    expect(await isVerified(bytes, 'report.html')).toBe(bytes.equals(page));
  });
});
