/** Explains an address that restic or Borg accepts, but that cannot be used as it is. */
import { parseRepositoryAddress, splitRestLogin } from '../../../../contract/repository-address.ts';
import { entryOfRepository } from './repository-login.ts';

export function findAddressProblem(at: string): string | null {
  const plain = splitRestLogin(at).at;
  if (plain !== at)
    return `The address contains a password. Use ${plain}, and store RESTIC_REST_USERNAME and RESTIC_REST_PASSWORD with: blackstart credentials set ${entryOfRepository(plain)} --value-file FILE`;
  const program = parseRepositoryAddress(at)?.program;
  if (program === undefined && /^(?:ssh:\/\/|rest:|s3:http|rclone::)/u.test(at))
    return 'The address must have the form ssh://USER@HOST/PATH, rest:https://HOST/PATH, s3:https://HOST/BUCKET or rclone:REMOTE:PATH.';
  if (program !== 'borg') return null;
  const placeholder = /\{(?:hostname|fqdn|reverse-fqdn|user|(?:utc)?now)[^}]*\}/u.exec(at)?.[0];
  if (placeholder !== undefined) return `The address contains ${placeholder}. Replace it with its value on the server.`;
  return /::[^/\]]*$/u.test(at) ? 'The address names an archive. Select it with --restore-point instead.' : null;
}
