/** Dumps that no folder around them points to. Programs bring SQL files too, so the name alone does not decide. */
import { posix } from 'node:path';
import { type RestoredFiles, commonFolder } from '../core/restored-files.ts';
import type { JoinedItem } from '../copies/join-folders.ts';
import { detectEngine } from '../formats/formats.ts';
import { WRAPPING } from '../names/part-names.ts';

/** Its first bytes do not show what it holds. */
const WRAPPED = new RegExp(String.raw`\.(?:sql|dump|pgdump|rdb|sqlite3?|db)(?:${WRAPPING})+$`, 'iu');
const PLAIN = /\.(?:sql|dump|pgdump)$/iu;
const MESSAGE_OF_DUMP = /^(?:pg_|mysql|mariadb-)dump(?:all)?: /u;
const OF_A_PACKAGE =
  /(?:^|\/)(?:usr\/(?:local\/)?(?:share|lib\w*|src)|nix\/store|pkg\/mod|dist-packages|gems|docs?|samples?|contrib|specs?|test[_-]?data|__\w+__)\//iu;

type Item = JoinedItem & { name: string };

/** @returns the names of those that are dumps, may hide one, or are what a failed dump leaves */
export function findFarDumps(items: readonly Item[], files: RestoredFiles): Set<string> {
  const common = commonFolder(files.list);
  const outside = items.filter(
    ({ name, folder }) => folder === undefined && !OF_A_PACKAGE.test(name.slice(common.length)),
  );
  const isDump = ({ name }: Item): boolean => {
    const head = files.head(name);
    return head !== null && (detectEngine(head) !== null || MESSAGE_OF_DUMP.test(head.toString('latin1')));
  };
  const plain = outside.filter(({ name }) => PLAIN.test(name));
  const dumps = new Set(plain.filter(isDump));
  // An empty file beside other SQL is a program's too.
  const withCode = new Set(
    plain.filter((one) => one.size > 0 && !dumps.has(one)).map(({ name }) => posix.dirname(name)),
  );
  const empty = plain.filter(({ name, size }) => size === 0 && !withCode.has(posix.dirname(name)));
  const wrapped = outside.filter(({ name, split }) => WRAPPED.test(split?.name ?? name));
  return new Set([...dumps, ...empty, ...wrapped].map(({ name }) => name));
}
