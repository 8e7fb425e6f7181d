/** Restore failures that are caused by something missing on this laptop, not by the backup. */
import { InconclusiveError } from './outcome.ts';

const NO_SPACE = "The restore stopped because this laptop's disk is full. Free up space and try again.";
const NO_MEMORY = 'This laptop does not have enough memory for the restore. Close other programs and try again.';

/**
 * GNU tar reports a short write without giving the cause.
 * @param text program output
 */
export const saysDiskFull = (text: string): boolean =>
  /No space left|dis[kc] quota exceeded|Insufficient free space|Wrote only \d+ of \d+ bytes/iu.test(text);

export class TempDiskFull extends InconclusiveError {}

export const diskFull = (): InconclusiveError => new TempDiskFull('no-space', NO_SPACE);

export const serverEnded = (why: string): InconclusiveError =>
  new InconclusiveError(
    'server-ended',
    `The temporary server stopped during the restore: ${why}. Try again. If it happens again, close other programs first.`,
  );

/**
 * @param texts output of the tool and the server
 * @returns null if the backup itself is at fault
 */
export function postgresLaptopFault(...texts: readonly string[]): InconclusiveError | null {
  const text = texts.join('\n');
  if (saysDiskFull(text) || /could not extend file/iu.test(text)) return diskFull();
  const library =
    /extension "([^"]+)" is not available|could not open extension control file "[^"]*?([^/"]+)\.control"|could not access file "(\$libdir\/[^"]+)"/u.exec(
      text,
    );
  if (library !== null) {
    const extension = library[1] ?? library[2] ?? library[3] ?? 'unknown';
    const message = `The backup requires the PostgreSQL extension ${extension}, which is not installed on this laptop. Install it and try again.`;
    return new InconclusiveError('extension-missing', message, { extension });
  }
  const locale = /invalid (?:LC_COLLATE )?locale name: "([^"]+)"|locale name "([^"]+)"|invalid locale settings/iu.exec(
    text,
  );
  const ofDataFiles = /initialized with LC_\w+ "([^"]+)", +which is not recognized/u.exec(text);
  if (locale !== null || ofDataFiles !== null)
    return new InconclusiveError(
      'locale-missing',
      `The backup requires the locale ${ofDataFiles?.[1] ?? locale?.[1] ?? locale?.[2] ?? 'of the source server'}, which is not installed on this laptop. Install it and try again.`,
    );
  const isOutOfMemory = /out of memory|could not resize shared memory segment|Cannot allocate memory/iu.test(text);
  return isOutOfMemory ? new InconclusiveError('no-memory', NO_MEMORY) : null;
}

/**
 * @param texts output of the client and the server
 * @returns null if the dump itself is at fault
 */
export function mariaDbLaptopFault(...texts: readonly string[]): InconclusiveError | null {
  const text = texts.join('\n');
  if (saysDiskFull(text) || /errno: 28\b|Disk full|The table '[^']*' is full/iu.test(text)) return diskFull();
  const plugin =
    /Unknown storage engine '([^']+)'|Plugin '([^']+)' is not loaded|Can't open shared library '([^']+)'/iu.exec(text);
  if (plugin !== null)
    return new InconclusiveError(
      'plugin-missing',
      `The dump requires the MariaDB plugin ${plugin[1] ?? plugin[2] ?? plugin[3] ?? ''}, which is not installed on this laptop.`,
    );
  const denied = /^ERROR 1227 .*$/imu.exec(text);
  if (denied !== null)
    return new InconclusiveError(
      'refused',
      `The dump contains a statement that modifies the server itself, which checks do not allow (${denied[0].slice(0, 200)}). Remove the statement from a copy of the dump, then check that copy.`,
    );
  const isOutOfMemory = /Out of memory|Cannot allocate memory|needed \d+ bytes\)/iu.test(text);
  return isOutOfMemory ? new InconclusiveError('no-memory', NO_MEMORY) : null;
}
