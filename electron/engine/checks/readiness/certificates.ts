/** Offline checks for X.509 certificates. All times are compared in whole seconds. */
import { X509Certificate } from 'node:crypto';
import { durationSeconds } from '../../../contract/scalars.ts';
import { formatDuration } from '../../../contract/wording.ts';
import { decodeText } from '../../base/files/decode-text.ts';
import { attempt } from '../../base/platform/attempt.ts';

/** OpenSSL uses three PEM labels for certificates. Windows and Java exchange chains as PKCS#7. */
const BLOCK = /-----BEGIN ((?:X509 |TRUSTED )?CERTIFICATE|PKCS7|CMS)-----([^-]*)-----END \1-----/gu;

/**
 * Returns a file's certificates in order, or an empty list. Accepts PEM with surrounding text, DER, and PKCS#7 in
 * either encoding.
 * @throws if one of several certificates is corrupt, because servers reject the entire file in that case.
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
      else if (blocks.length > 1) throw new Error(`certificate ${found.length + 1} is corrupt`);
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
  // node:crypto throws if the input is not a certificate.
  const certificate = attempt(() => new X509Certificate(bytes));
  // It accepts dates that are not times, and such a certificate would never expire.
  const isDated = certificate !== null && Object.values(validityOf(certificate, 0)).every(Number.isFinite);
  return isDated ? certificate : null;
}

export interface CertificateValidity {
  from: number; // Unix time in seconds.
  to: number;
  left_s: number; // Negative after expiry.
}

/** @param nowMs Unix time in milliseconds. */
export function validityOf(certificate: X509Certificate, nowMs: number): CertificateValidity {
  const [from, to] = [certificate.validFrom, certificate.validTo].map((text) => Math.floor(Date.parse(text) / 1000));
  return { from: from ?? 0, to: to ?? 0, left_s: (to ?? 0) - Math.floor(nowMs / 1000) };
}

/**
 * Returns the problem with the validity period, or null. The last second is still valid, and at least `least` must
 * remain.
 */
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
    return `${what} expires in ${formatDuration(validity.left_s)}, on ${instant(validity.to)}; at least ${formatDuration(durationSeconds(least))} of validity is required`;
  return null;
}

function instant(seconds: number): string {
  return new Date(seconds * 1000).toISOString().slice(0, 16).replace('T', ' ') + ' UTC';
}
