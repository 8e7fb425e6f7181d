/** Asks a registry for a digest with skopeo, and classifies its errors. */
import { shellWord } from '../../../contract/quoting.ts';
import { nonEmptyLines } from '../../base/files/characters.ts';

export interface RegistryFault {
  code: 'missing' | 'denied' | 'untrusted' | 'plain-http' | 'other';
  cause: string;
}

/** skopeo has no error codes. These are the codes of the registry API, and its wording of their HTTP statuses. */
const CODES = [
  ['missing', /manifest unknown|name unknown|not found|no image found in|\b404\b/iu],
  ['denied', /denied|unauthorized|authentication required|invalid username|\b40[13]\b/iu],
  ['untrusted', /x509|certificate/u],
  ['plain-http', /HTTP response to HTTPS/u],
] as const;

/** The arguments that print the digest of a manifest or index. */
export function digestArgs(platform: string): string[] {
  const [os = '', processor = ''] = platform.split('/');
  return [`--override-os=${os}`, `--override-arch=${processor}`, 'inspect', '--no-tags', '--format={{.Digest}}'];
}

/** Returns null if skopeo succeeded. */
export function faultOf({ stderr, problem }: { stderr: string; problem: string | null }): RegistryFault | null {
  if (problem === null) return null;
  const line = nonEmptyLines(stderr).at(-1) ?? '';
  const cause = (/msg="(.*)"/u.exec(line)?.[1]?.replaceAll('\\"', '"') ?? problem).slice(0, 400);
  return { code: CODES.find(([, pattern]) => pattern.test(line))?.[0] ?? 'other', cause };
}

/** @param allowPlainHttp What to do for a registry without TLS, which differs between a snapshot and a rebuild. */
export function describeFault(
  host: string,
  { code, cause }: RegistryFault,
  allowPlainHttp: string,
): { text: string; fix: string } {
  const fixes: Partial<Record<RegistryFault['code'], string>> = {
    untrusted: `Copy the registry's CA certificate to ~/.config/containers/certs.d/${host}/ca.crt.`,
    'plain-http': `To allow plain HTTP, ${allowPlainHttp}.`,
    denied: `Run: skopeo login ${shellWord(host)}`,
  };
  return {
    text: `The registry ${host} could not be read (${cause}).`,
    fix: fixes[code] ?? 'Check the address, and that this laptop can reach the registry.',
  };
}
