/** A certificate or private key is no backup, so it gets no restore test, which would stay in the list as unverified. */
import { X509Certificate } from 'node:crypto';
import { basename } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { isFile } from '../../base/files/file-access.ts';
import { readNamedFile } from '../../base/files/read-text-file.ts';
import { attempt } from '../../base/platform/attempt.ts';

const LARGEST_BYTES = 64 * 1024;
const DER_SEQUENCE = 0x30;

function describe(bytes: Buffer): string | null {
  // A dump can contain certificates, so only the start of the file counts.
  const label = /^\s*-----BEGIN ([A-Z ]+)-----/u.exec(bytes.toString('latin1', 0, 100))?.[1];
  const leaf = label !== undefined || bytes[0] === DER_SEQUENCE ? attempt(() => new X509Certificate(bytes)) : null;
  if (leaf === null) return /^(?:RSA |EC |ENCRYPTED )?PRIVATE KEY$/u.test(label ?? '') ? 'a private key' : null;
  const name = /DNS:([\w.*-]+)/u.exec(leaf.subjectAltName ?? '')?.[1];
  const end = leaf.validToDate.toISOString().slice(0, 10);
  return `a TLS certificate${name === undefined ? '' : ` for ${name}`} (valid until ${end})`;
}

/** @throws EngineError `refused` */
export function refuseCertificate(path: string): void {
  const bytes = attempt(() => (isFile(path) ? readNamedFile(path, LARGEST_BYTES) : null));
  const what = bytes && describe(bytes);
  bytes?.fill(0);
  if (what)
    throw new EngineError('refused', `The file ${basename(path)} is ${what}, not a backup.`, {
      hint: "A rebuilt site needs its certificate and private key to serve HTTPS. A system's snapshot stores both, and the TLS check verifies them. To take one, run: blackstart system add NAME --from SOURCE",
    });
}
