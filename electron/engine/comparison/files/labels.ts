/** The wording that the rows about files share. */
import { capitalize, countOf, formatBytes } from '../../../contract/wording.ts';

const LISTED = 3;

export const nameOfItem = (id: string): string => id.slice(id.indexOf(':') + 1);

/** Returns a title such as "Volume uploads". */
export const titleOfItem = (id: string): string => capitalize(id.replace(':', ' '));

export const describeAmount = ({ files, bytes }: { files: number; bytes: number }): string =>
  `${countOf(files, 'file', 'files')}, ${formatBytes(bytes)}`;

export function listSome(names: readonly string[]): string {
  const listed = names.slice(0, LISTED).join(', ');
  return names.length > LISTED ? `${listed} and others` : listed;
}
