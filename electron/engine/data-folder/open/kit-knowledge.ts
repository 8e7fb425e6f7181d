/** Carries what this laptop has learned about the backups to the laptop that is set up from its kit. */
import { join } from 'node:path';
import { z } from 'zod';
import type { Suspicion } from '../../../contract/suspicion.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import { withDiskErrors } from '../../base/files/durable-file.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import { activeKitName, kitRoot } from '../../base/files/kit-folder.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { CountsStore, PackedCounts } from '../../comparison/previous/kept-counts.ts';
import { copyDecisions, Decision, listDecisions } from '../../findings/acceptances.ts';
import { ComparedPoint, readKnownResults } from '../../recovery/point-selection/point-findings.ts';
import { RESULTS_COPIED, RestoreTestMark } from '../../recovery/point-selection/test-results.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import { readSuspicions, type SuspicionSources } from './read-suspicions.ts';

const Knowledge = z.object({
  marks: z.array(RestoreTestMark),
  compared: z.array(ComparedPoint),
  decisions: z.array(Decision),
  counts: PackedCounts.nullable(),
});
type Knowledge = z.infer<typeof Knowledge>;

/** An older restore point is tested again before it is restored. */
const MAX_PASSES_PER_CHECK = 100;

/** They must count before the kit is opened, so they are in clear. Their text can name users' files and tables. */
export const listAlarms = (folder: SuspicionSources): Record<string, Suspicion[]> =>
  Object.fromEntries(
    [...readSuspicions(folder)].map(([system, alarms]) => [system, alarms.map((alarm) => ({ ...alarm, text: '' }))]),
  );

/** Returns the plaintext by its path in the kit, or nothing if the laptop has no results yet. */
export function packKnowledge(journal: Journal, dataDir: string): Map<string, Buffer> {
  const { marks, compared } = readKnownResults(journal);
  const byCheck = Map.groupBy(marks, ({ runbook, check }) => `${runbook} ${check}`);
  const recent = new Set([...byCheck.values()].flatMap((own) => own.slice(-MAX_PASSES_PER_CHECK)));
  const knowledge: Knowledge = {
    marks: marks.filter((mark) => recent.has(mark) || mark.outcome === 'fail').map(withoutParts),
    compared: [...compared],
    decisions: listDecisions(journal),
    counts: new CountsStore(dataDir).pack(),
  };
  if (marks.length + compared.length + knowledge.decisions.length === 0) return new Map();
  return new Map([[`${KIT_PATHS.knowledge}.age`, Buffer.from(JSON.stringify(knowledge))]]);
}

/** The tree of a test's parts is large, and only its page shows it. */
const withoutParts = ({ evidence: { parts: _parts, ...evidence }, ...mark }: RestoreTestMark): RestoreTestMark => ({
  ...mark,
  evidence,
});

/** Does nothing until the imported kit is decrypted, or if it has been done for that kit. */
export function adoptKnowledge(journal: Journal, dataDir: string): void {
  const name = activeKitName(dataDir);
  if (name === null || [...journal.events({ types: [RESULTS_COPIED] })].some(({ data }) => data['name'] === name))
    return;
  const packed = Knowledge.safeParse(parseJson(tryReadText(join(kitRoot(dataDir), KIT_PATHS.knowledge)) ?? '')).data;
  if (packed === undefined) return;
  const { counts } = packed;
  if (counts !== null) withDiskErrors('opening the kit', () => new CountsStore(dataDir).adopt(counts));
  copyDecisions(journal, packed.decisions);
  const known = readKnownResults(journal);
  const ids = new Set([...known.marks, ...known.compared.map(({ mark }) => mark)].map(identify));
  const isNew = (mark: RestoreTestMark): boolean => !ids.has(identify(mark));
  const added = { marks: packed.marks.filter(isNew), compared: packed.compared.filter(({ mark }) => isNew(mark)) };
  const results = { ...journal.blobs.put(Buffer.from(JSON.stringify(added))) };
  journal.append({ type: RESULTS_COPIED, run: null, actor: 'engine', data: { name, results } });
}

/** A result that has been accepted since counts as another one. */
const identify = ({ at, runbook, check, path, outcome }: RestoreTestMark): string =>
  JSON.stringify([at, runbook, check, path, outcome]);
