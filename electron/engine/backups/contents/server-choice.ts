/** Tells a format which temporary server to use for one attempt at a restore. */
import { InconclusiveError } from '../core/outcome.ts';
import type { ServerImage } from '../servers/describe-image.ts';

export interface ServerChoice {
  /** Production's image. Without it, a server that is installed or was added is used. */
  image?: ServerImage | undefined;
  /** True if another server can be tried, so nothing that the backup needs may be substituted or skipped. */
  mustMatch?: boolean | undefined;
}

export class ServerMismatch extends InconclusiveError {
  constructor() {
    super('server-missing', 'The temporary server does not match the backup.');
  }
}

/** This laptop has no server for the backup, but a rehearsal runs production's own. */
export class RehearsalNeeded extends InconclusiveError {}

/** Ends the attempt early, so that a large backup is not loaded twice. */
export function requireMatch({ mustMatch }: ServerChoice, isMatching: boolean): void {
  if (mustMatch === true && !isMatching) throw new ServerMismatch();
}
