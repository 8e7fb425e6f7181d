/** Maps each check kind to the heading that it is listed under. A new kind does not compile until it is added here. */
import type { CheckKind } from './check.ts';

/** Headings of the readiness screen, in display order. */
export const READINESS_GROUPS = [
  'Backups',
  'Keys',
  'Files and tools on this laptop',
  'This laptop',
  'People',
  'Other checks',
] as const;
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

interface Groups {
  readiness: (typeof READINESS_GROUPS)[number];
  kit: (typeof KIT_GROUPS)[number] | null;
}

const GROUPS: Readonly<Record<CheckKind, Groups>> = {
  backup: { readiness: 'Backups', kit: 'Restores' },
  's3-object': { readiness: 'Backups', kit: 'Restores' },
  'known-answer': { readiness: 'Keys', kit: 'Restores' },
  escrow: { readiness: 'Keys', kit: 'Restores' },
  credential: { readiness: 'Keys', kit: 'Credentials' },
  tls: { readiness: 'Files and tools on this laptop', kit: 'TLS certificates' },
  image: { readiness: 'Files and tools on this laptop', kit: 'Container images' },
  manifests: { readiness: 'Files and tools on this laptop', kit: 'Manifests' },
  snapshot: { readiness: 'Files and tools on this laptop', kit: null },
  file: { readiness: 'Files and tools on this laptop', kit: 'Files and folders' },
  dir: { readiness: 'Files and tools on this laptop', kit: 'Files and folders' },
  tool: { readiness: 'Files and tools on this laptop', kit: 'Tools' },
  disk: { readiness: 'This laptop', kit: 'This laptop' },
  memory: { readiness: 'This laptop', kit: 'This laptop' },
  clock: { readiness: 'This laptop', kit: 'This laptop' },
  power: { readiness: 'This laptop', kit: 'This laptop' },
  encryption: { readiness: 'This laptop', kit: 'This laptop' },
  attest: { readiness: 'People', kit: 'Sign-offs' },
  contacts: { readiness: 'People', kit: 'Contacts' },
  command: { readiness: 'Other checks', kit: null },
  http: { readiness: 'Other checks', kit: null },
};

const BY_KIND = new Map<string, Groups>(Object.entries(GROUPS));

/** @param kind may be a kind that only exists in another version */
export function checkGroupsOf(kind: string): Groups {
  return BY_KIND.get(kind) ?? { readiness: 'Other checks', kit: null };
}
