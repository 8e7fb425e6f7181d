/** Commands that finish a system's setup. `status` prints them, and must not load the schemas for adding a system. */
import { shellWord } from './quoting.ts';

export const SHARE_SNAPSHOT_KEY = ['keys', 'create', '--snapshot-key'];

/** Returns what a system still needs for a full rehearsal, as arguments of `blackstart`. */
export const addSandboxArgs = (system: string): string[] => [
  'system',
  'set',
  system,
  '--sandbox',
  'kubernetes://CONTEXT',
];

export const addImageArgs = (system: string): string[] => ['system', 'add', system, '--image', 'IMAGE'];

export const howToAddImage = (system: string, example: string): string =>
  `Add an image such as ${example} with: blackstart ${addImageArgs(system).join(' ')}`;

/** The same for every system of a cluster. */
export const shareSandboxArgs = (from: string, kubeconfig = ''): string[] => [
  'system',
  'add',
  '--all',
  '--sandbox',
  'kubernetes://CONTEXT',
  '--from',
  from,
  ...(kubeconfig === '' ? [] : ['--kubeconfig', kubeconfig]),
];

export const chooseSandboxArgs = (system: string): string[] => [
  'system',
  'set',
  system,
  '--sandbox',
  'ssh://USER@HOST',
];

export const howToChooseSandbox = (system = 'SYSTEM'): string =>
  `To choose a sandbox server, open the system's page or run "blackstart ${chooseSandboxArgs(system).join(' ')}".`;

export const howToExclude = (system: string, key: string): string =>
  `Use Exclusions in the system’s settings, or run "blackstart system set ${system} --exclude ${shellWord(key)}=REASON".`;
