/**
 * Default trusted CAs for checks that specify none: Node's bundled CAs, the system store and the company's own. With
 * Node's CAs alone, a server that uses a private CA would fail the check even though curl accepts it.
 */
import { tryReadText } from '../../base/files/file-access.ts';

/** @param env the environment for external tools, so that tools and checks trust the same CAs */
export async function readTrustedAuthorities(env: Readonly<Record<string, string | undefined>>): Promise<string[]> {
  const tls = await import('node:tls');
  // The system store honours SSL_CERT_FILE and SSL_CERT_DIR as OpenSSL does.
  const system = tls.getCACertificates('system');
  // A missing file is ignored, as other tools do.
  const named = [env['NODE_EXTRA_CA_CERTS'], env['SSL_CERT_FILE']].flatMap((path) =>
    path === undefined ? [] : findCertificates(tryReadText(path) ?? ''),
  );
  return [...new Set([...tls.rootCertificates, ...system, ...named])];
}

export function findCertificates(pem: string): string[] {
  const block = /-----BEGIN (?:TRUSTED )?CERTIFICATE-----[^-]+-----END (?:TRUSTED )?CERTIFICATE-----/gu;
  return pem.match(block) ?? [];
}
