/** Maps each check kind to the heading that it is listed under. A new kind does not compile until it is added here. */
import type { CheckKind } from './check.ts';

/** Headings of the kit overview. `Restores` is listed separately for each runbook. */
export const KIT_GROUPS = [
  'Tools',
  'Container images',
  'TLS certificates',
  'Manifests',
  'Credentials',
  'Files and folders',
  'Contacts',
  'This laptop',
  'Sign-offs',
  'Restores',
] as const;

type KitGroup = (typeof KIT_GROUPS)[number] | null;

const GROUPS: Readonly<Record<CheckKind, KitGroup>> = {
  backup: 'Restores',
  's3-object': 'Restores',
  'known-answer': 'Restores',
  'stored-data': 'Restores',
  rds: 'Restores',
  escrow: 'Restores',
  credential: 'Credentials',
  tls: 'TLS certificates',
  image: 'Container images',
  manifests: 'Manifests',
  snapshot: null,
  file: 'Files and folders',
  dir: 'Files and folders',
  tool: 'Tools',
  disk: 'This laptop',
  memory: 'This laptop',
  clock: 'This laptop',
  power: 'This laptop',
  encryption: 'This laptop',
  attest: 'Sign-offs',
  contacts: 'Contacts',
  command: null,
  http: null,
};

const BY_KIND = new Map<string, KitGroup>(Object.entries(GROUPS));

/** @param kind may be a kind that only exists in another version */
export function kitGroupOf(kind: string): KitGroup {
  return BY_KIND.get(kind) ?? null;
}
