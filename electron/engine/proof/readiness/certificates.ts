/** What can be said of X.509 certificates without a network. All times are compared in whole seconds. */
import { X509Certificate } from 'node:crypto';
import { durationSeconds } from '../../../contract/scalars.ts';
import { formatDuration } from '../../../contract/wording.ts';
import { decodeText } from '../../base/files/decode-text.ts';
import { attempt } from '../../base/platform/attempt.ts';

/** OpenSSL writes three names for a certificate; Windows and Java exchange chains as PKCS#7. */
const BLOCK = /-----BEGIN ((?:X509 |TRUSTED )?CERTIFICATE|PKCS7|CMS)-----([^-]*)-----END \1-----/gu;

/**
 * Certificates of a file in order: PEM with any text around it, DER, or PKCS#7 in either. Empty when it holds none.
 * @throws when one of several is damaged: servers refuse such a file as a whole
 */
export async function readCertificates(bytes: Buffer): Promise<X509Certificate[]> {
  const decoded = decodeText(bytes);
  const blocks = [...(decoded.ok ? decoded.text : bytes.toString('latin1')).matchAll(BLOCK)];
  if (blocks.length === 0)
    return readDer(
      decoded.ok && /^[A-Za-z\d+/=\s]+$/u.test(decoded.text) ? Buffer.from(decoded.text, 'base64') : bytes,
    );
  const found: X509Certificate[] = [];
  for (const [block, kind = '', body = ''] of blocks) {
    const certificates = kind.endsWith('CERTIFICATE') ? [readOne(block)] : await readDer(Buffer.from(body, 'base64'));
    for (const certificate of certificates) {
      if (certificate !== null) found.push(certificate);
      else if (blocks.length > 1) throw new Error(`certificate ${found.length + 1} is damaged`);
    }
  }
  return found;
}

async function readDer(bytes: Buffer): Promise<X509Certificate[]> {
  const one = readOne(bytes);
  if (one !== null) return [one];
  const { certificatesOfPkcs7 } = await import('./pkcs7.ts');
  return certificatesOfPkcs7(bytes).flatMap((der) => readOne(der) ?? []);
}

function readOne(bytes: Buffer | string): X509Certificate | null {
  // node:crypto throws for anything that is no certificate
  return attempt(() => new X509Certificate(bytes));
}

export interface CertificateValidity {
  from: number; // seconds since 1970
  to: number;
  left_s: number; // negative once it has expired
}

/** @param nowMs milliseconds since 1970 */
export function validityOf(certificate: X509Certificate, nowMs: number): CertificateValidity {
  const [from, to] = [certificate.validFrom, certificate.validTo].map((text) => Math.floor(Date.parse(text) / 1000));
  return { from: from ?? 0, to: to ?? 0, left_s: (to ?? 0) - Math.floor(nowMs / 1000) };
}

/** What is wrong with its dates, or null. The last second of validity still counts; `least` must be left in full. */
export function validityFault(
  what: string,
  validity: CertificateValidity,
  nowMs: number,
  least?: string,
): string | null {
  const now = Math.floor(nowMs / 1000);
  if (now < validity.from) return `${what} is not valid before ${instant(validity.from)}`;
  if (validity.left_s < 0) return `${what} expired ${formatDuration(-validity.left_s)} ago, on ${instant(validity.to)}`;
  if (least !== undefined && validity.left_s < durationSeconds(least))
    return `${what} expires in ${formatDuration(validity.left_s)}, on ${instant(validity.to)}; at least ${formatDuration(durationSeconds(least))} must be left`;
  return null;
}

function instant(seconds: number): string {
  return new Date(seconds * 1000).toISOString().slice(0, 16).replace('T', ' ') + ' UTC';
}
