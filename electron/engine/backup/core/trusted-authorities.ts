/**
 * The authorities that a secure connection may lead to when a check names none: Node's, the machine's, and the company's own. Node
 * alone would call a sound server bad behind a company that signs for itself; curl beside it would not.
 */
import { tryReadText } from '../../base/files/file-access.ts';

/** @param env of the tools, so that a program and the check that looks at the same server agree */
export async function readTrustedAuthorities(env: Readonly<Record<string, string | undefined>>): Promise<string[]> {
  const tls = await import('node:tls');
  // SSL_CERT_FILE and SSL_CERT_DIR are read there as OpenSSL reads them.
  const system = tls.getCACertificates('system');
  const named = [env['NODE_EXTRA_CA_CERTS'], env['SSL_CERT_FILE']].flatMap((path) =>
    path === undefined ? [] : certificatesIn(path),
  );
  return [...new Set([...tls.rootCertificates, ...system, ...named])];
}

/** A file that is not there adds nothing, as everywhere else. */
function certificatesIn(path: string): string[] {
  const block = /-----BEGIN (?:TRUSTED )?CERTIFICATE-----[^-]+-----END (?:TRUSTED )?CERTIFICATE-----/gu;
  return tryReadText(path)?.match(block) ?? [];
}
