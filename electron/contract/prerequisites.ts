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
