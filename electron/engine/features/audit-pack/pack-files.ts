/** Collects the files of an audit pack, and compresses them with their signed manifest. */
import { hash } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { ZipFile } from 'yazl';
import { EngineError } from '../../../contract/errors.ts';
import { formatManifest, MANIFEST_PATH, parseManifest } from '../../../verifier/manifest.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import type { ReportPeriod } from '../annual-summary/report-period.ts';

/** Windows limits a path to 260 characters, including the folder that the auditor extracts to. */
const MAX_NAME_LENGTH = 70;

export class PackFiles {
  readonly #files = new Map<string, Buffer>();

  get count(): number {
    return this.#files.size;
  }

  add(path: string, content: string): { path: string } {
    this.#files.set(path, Buffer.from(content));
    return { path };
  }

  /** Returns an unused path that the manifest allows. Letters outside ASCII are dropped, so the index names the file. */
  pathFor(folder: string, name: string): string {
    const words =
      name
        .normalize('NFKD')
        .toLowerCase()
        .replaceAll(/\p{M}/gu, '')
        .match(/[a-z0-9]+/gu) ?? [];
    const stem = `${folder}/${words.join('-').slice(0, MAX_NAME_LENGTH)}`;
    for (let number = 1; ; number += 1) {
      const path = `${stem}${number === 1 ? '' : `-${number}`}.html`;
      if (!this.#files.has(path)) return path;
    }
  }

  /** One audit log entry covers the whole pack, because the manifest has the digest of every file. */
  async seal(journal: Journal, { from, to }: ReportPeriod, at: string): Promise<Buffer> {
    const files = [...this.#files].map(([path, bytes]) => ({
      path,
      sha256: hash('sha256', bytes),
      size: bytes.length,
    }));
    const text = formatManifest({ from, to, at, key: journal.device.vkey, files });
    if (parseManifest(text) === null)
      throw new EngineError('refused', 'The audit pack would be too large to verify.', {
        hint: 'Export one pack for each of several shorter periods.',
      });
    const data = { from, to, files: files.length, manifest_sha256: hash('sha256', text) };
    journal.append({ type: 'pack.exported', run: null, actor: 'device', data });
    const zip = new ZipFile();
    const options = { mtime: new Date(at), mode: 0o100644 };
    zip.addBuffer(Buffer.from(journal.sign(text)), MANIFEST_PATH, options);
    for (const [path, bytes] of this.#files) zip.addBuffer(bytes, path, options);
    zip.end();
    return buffer(zip.outputStream);
  }
}
