/** Finds volumes or folders that would all be restored with the same data. No side effects. */
import { isDatabaseId } from '../../../contract/databases.ts';
import { joinWithAnd } from '../../../contract/wording.ts';
import { type Statement, warned } from './statement.ts';
import type { Restore } from './judge-contents.ts';

export const describeSharedSource = (names: readonly string[], source: string): string =>
  `The same data (${source}) would be restored into ${joinWithAnd(names)}. Select a separate backup or folder for each.`;

/** Without `only`, each step selects a folder by the name of its target. */
export function judgeSharedSources(restores: readonly Restore[]): Statement[] {
  const ofFiles = restores.filter(
    ({ into, backup }) => !isDatabaseId(into.kind) && into.imported === undefined && backup.only,
  );
  const sourceOf = ({ backup: { at, stanza, only } }: Restore): string => [at, stanza ?? [], only].flat().join(' › ');
  return [...Map.groupBy(ofFiles, sourceOf)].flatMap(([source, group]) => {
    const names = [...new Set(group.map(({ into }) => into.name))];
    return names.length > 1 ? warned(describeSharedSource(names, source)) : [];
  });
}
