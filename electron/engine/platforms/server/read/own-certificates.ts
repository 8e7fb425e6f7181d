/** Finds the certificates that a server presents. /etc also has placeholders, and those of other servers. No side effects. */
import { findCertificates, type TextFile } from '../../../snapshots/sources/certificates.ts';

/** Each of these starts with a handshake. */
const IMPLICIT_TLS_PORTS = [443, 465, 636, 993, 995];

function findWithKeys(texts: readonly TextFile[]): ReturnType<typeof findCertificates> {
  const { certificates, gaps } = findCertificates(texts);
  return { certificates: certificates.filter(({ key_path: key }) => key !== null), gaps };
}

/** A package may link to Debian's placeholder. That only counts if the server speaks TLS and has nothing better. */
export function findOwnCertificates(texts: readonly TextFile[], ports: readonly { port: number }[]) {
  const placeholders = texts.filter(({ path }) => path.includes('snakeoil'));
  const own = findWithKeys(texts.filter(({ text }) => !placeholders.some((one) => one.text === text)));
  if (own.certificates.length > 0 || !ports.some(({ port }) => IMPLICIT_TLS_PORTS.includes(port))) return own;
  return findWithKeys(texts.filter((one) => !placeholders.includes(one)));
}
