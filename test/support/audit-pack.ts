/** Builds audit packs without the engine, and reads or rebuilds the zip of a real one. */
import { hash } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { openPromise } from 'yauzl';
import { ZipFile, type Options } from 'yazl';
import { signerFromSeed, signNote, type Signer } from '../../electron/engine/base/signed-note/note.ts';
import { keyFingerprint } from '../../electron/engine/audit-log/journal/hash-to-words.ts';
import { formatManifest, MANIFEST_PATH } from '../../electron/verifier/manifest.ts';

export type ZipEntry = readonly [path: string, content: string | Buffer, options?: Partial<Options>];

export const SENDER = signerFromSeed('blackstart/device/quay', Buffer.alloc(32, 1));
/** Has the sender's name, because a name proves nothing. */
export const FORGER = signerFromSeed(SENDER.name, Buffer.alloc(32, 2));
export const FINGERPRINT = keyFingerprint(SENDER.vkey);
export const PAGES: readonly ZipEntry[] = [
  ['index.html', '<h1>Audit pack</h1>'],
  ['restore-tests/shop.html', '<h1>The shop backup failed</h1>'],
];

/** Returns the files after a new manifest, which replaces any that they had. */
export function signPack(entries: readonly ZipEntry[], signer: Signer = SENDER): ZipEntry[] {
  const pages = entries.filter(([path]) => path !== MANIFEST_PATH);
  const files = pages.map(([path, content]) => ({
    path,
    sha256: hash('sha256', content),
    size: Buffer.byteLength(content),
  }));
  const period = { from: '2026-01-01', to: '2026-12-31', at: '2027-01-04T09:00:00.000Z' };
  return [[MANIFEST_PATH, signNote(formatManifest({ ...period, key: signer.vkey, files }), [signer])], ...pages];
}

export function zipOf(entries: readonly ZipEntry[], { zip64 = false } = {}): Promise<Buffer> {
  const zip = new ZipFile();
  const common = { mtime: new Date('2027-01-04'), forceZip64Format: zip64 };
  for (const [path, content, options] of entries) {
    if (path.endsWith('/')) zip.addEmptyDirectory(path, { mtime: common.mtime });
    else zip.addBuffer(Buffer.from(content), path, { ...common, ...options });
  }
  zip.end({ forceZip64Format: zip64, comment: '' });
  return buffer(zip.outputStream);
}

/** Uses another library than the verifier does. */
export async function unzip(path: string): Promise<Map<string, Buffer>> {
  const zip = await openPromise(path, { lazyEntries: true, autoClose: false });
  const files = new Map<string, Buffer>();
  for await (const entry of zip.eachEntry())
    files.set(entry.fileName, await buffer(await zip.openReadStreamPromise(entry)));
  zip.close();
  return files;
}
