/** The five things that a system needs to be rebuilt, and the verdict that follows from them. */
import { z } from 'zod';

export const Prerequisite = z.enum(['backups', 'keys', 'tls', 'images', 'config']);
export type Prerequisite = z.infer<typeof Prerequisite>;

/** The id of a snapshot's check is this prefix followed by the prerequisite. */
export const SNAPSHOT_CHECK_PREFIX = 'snapshot-';

export const PREREQUISITE_LABELS: Readonly<Record<Prerequisite, string>> = {
  backups: 'Backups',
  keys: 'Keys',
  tls: 'TLS',
  images: 'Images',
  config: 'Config',
};

export const PREREQUISITE_NOUNS: Readonly<Record<Prerequisite, string>> = {
  backups: 'backups',
  keys: 'keys',
  tls: 'TLS certificate',
  images: 'images',
  config: 'config',
};

/** Worst first. */
export const PrerequisiteState = z.enum(['failed', 'warning', 'not-checked', 'ok', 'not-needed']);
export type PrerequisiteState = z.infer<typeof PrerequisiteState>;

export const STATE_LABELS: Readonly<Record<PrerequisiteState, string>> = {
  failed: 'Failed',
  warning: 'Warning',
  'not-checked': 'Not checked',
  ok: 'OK',
  'not-needed': 'Not needed',
};

export const PrerequisiteResult = z.object({
  state: PrerequisiteState,
  summary: z.string(),
});
export type PrerequisiteResult = z.infer<typeof PrerequisiteResult>;

export const Prerequisites = z.record(Prerequisite, PrerequisiteResult);
export type Prerequisites = z.infer<typeof Prerequisites>;

export function forEachPrerequisite<T>(make: (prerequisite: Prerequisite) => T): Record<Prerequisite, T> {
  return {
    backups: make('backups'),
    keys: make('keys'),
    tls: make('tls'),
    images: make('images'),
    config: make('config'),
  };
}

/** Worst first. `not-checked` means that the backups, or a required check of another kind, have no current result. */
export const SystemVerdict = z.enum([
  'down',
  'not-ready',
  'at-risk',
  'not-checked',
  'data-only',
  'not-rehearsed',
  'ready',
]);
export type SystemVerdict = z.infer<typeof SystemVerdict>;

export const VERDICT_LABELS: Readonly<Record<SystemVerdict, string>> = {
  down: 'Down',
  'not-ready': 'Not ready',
  'at-risk': 'At risk',
  'not-checked': 'Not checked',
  'data-only': 'Data only',
  'not-rehearsed': 'Not rehearsed',
  ready: 'Ready',
};

/** The most useful next step for a system. `open` means that a person must look at its page, and `compare` at its comparison. */
export const Fix = z.object({
  title: z.string(),
  action: z.enum([
    'open',
    'check',
    'refresh',
    'rehearse',
    'add',
    'add-backup',
    'add-sandbox',
    'choose-sandbox',
    'open-kit',
    'compare',
    'keys',
  ]),
});
export type Fix = z.infer<typeof Fix>;

/** The reason that a person accepts with the proposal, if no port of the server completed a TLS handshake. */
export const NO_TLS_ON_SERVER = 'Nothing on the server terminates TLS';

const PREREQUISITE_OF_KIND = new Map<string, Prerequisite>([
  ['backup', 'backups'],
  ['s3-object', 'backups'],
  ['known-answer', 'keys'],
  ['escrow', 'keys'],
  ['tls', 'tls'],
  ['image', 'images'],
  ['manifests', 'config'],
]);

/** Returns undefined for a check that counts under none of the five, such as a check of this laptop's tools. */
export function prerequisiteOf({ kind, id }: { kind: string; id: string }): Prerequisite | undefined {
  return kind === 'snapshot'
    ? Prerequisite.safeParse(id.split(SNAPSHOT_CHECK_PREFIX).at(-1)).data
    : PREREQUISITE_OF_KIND.get(kind);
}

/** The reason of a Backups check that waits for a person to name the system's data, or to state that there is none. */
export const NO_DATA_FOUND = 'no-data-found';
