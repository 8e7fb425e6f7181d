/** What Blackstart adds to a project on a rebuilt server. A snapshot of that server leaves all of it out. */
import { posix } from 'node:path';

/** Names the loaded images and the anonymous volumes. Only Blackstart's own commands merge it. */
export const IMAGES_FILE = 'compose.blackstart.yaml';
/** A service's field in that file, with the name that its image had in production. */
export const ORIGINAL_IMAGE = 'x-production-image';
/** Has the commands that keep WAL archiving off. */
export const NO_ARCHIVING_FILE = 'compose.blackstart-paused.yaml';
/** Has the project's variables, including those that came from the shell. */
export const VARIABLES_FILE = 'blackstart.env';
/** Below the host's state folder, it has the Compose files that were derived from containers. */
export const DERIVED_FOLDER = 'blackstart-containers';

export const isGenerated = (path: string): boolean => [IMAGES_FILE, NO_ARCHIVING_FILE].includes(posix.basename(path));

/**
 * A hold keeps a plain `docker compose up` from releasing something. It is a YAML document on one line, at the end of a
 * file that Compose reads anyway, so deleting the line restores that file.
 */
export interface Hold {
  kind: 'service' | 'archiving';
  service: string;
}

export const HOLD_MARK = '# Blackstart paused the';
const HOLD_LINE = new RegExp(String.raw`^--- .{1,8192} ${HOLD_MARK} (service|archiving): ([\w.-]+)$\n?`, 'gmu');

export const holdComment = ({ kind, service }: Hold): string => `${HOLD_MARK} ${kind}: ${service}`;

export function holdLine(hold: Hold, folder: string): string {
  const { kind, service } = hold;
  // The server's command can contain secrets, so it stays in its private file.
  const file = `${folder}/${NO_ARCHIVING_FILE}`.replaceAll('$', '$$$$');
  const fields = kind === 'service' ? { scale: 0, deploy: { replicas: 0 } } : { extends: { file, service } };
  return `--- ${JSON.stringify({ services: { [service]: fields } })} ${holdComment(hold)}`;
}

export const listHolds = (text: string): Hold[] =>
  Array.from(text.matchAll(HOLD_LINE), ([, kind, service = '']) => ({
    kind: kind === 'service' ? kind : 'archiving',
    service,
  }));

export const withoutHolds = (text: string): string => text.replace(HOLD_LINE, '');

/** Returns the file that Compose merges by itself, or null if it does not find the main file by itself. */
export function defaultOverrideOf(folder: string, main: string): string | null {
  const [, stem, extension] = /^((?:docker-)?compose)\.(ya?ml)$/u.exec(posix.relative(folder, main)) ?? [];
  return stem === undefined ? null : `${folder}/${stem}.override.${extension}`;
}
