/** The copies from which a run could restore, each with what its own proof found. */
import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { BackupToProve } from '../../../contract/check.ts';
import type { CopySlot, CopyStanding, OfferedCopy } from '../../../contract/copies.ts';
import { describeError, nullIfRefused } from '../../../contract/errors.ts';
import type { DatedCopy, RecognisedBackup } from '../../../contract/prove.ts';
import type { ProbeResult } from '../../../contract/readiness.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { addPeriod } from '../../../contract/scalars.ts';
import { iso } from '../../../contract/wording.ts';
import { dateBackup } from '../../proof/backup/copies/made-at.ts';
import { type NamedBackup, sourcesOf } from '../../proof/backup/recognise/recognise-named.ts';
import { evaluateExpression, valueTypes } from '../../runbooks/format/expression.ts';
import { fillNestedTemplates } from '../../runbooks/format/nested-templates.ts';
import { resolveParams } from '../../runbooks/format/params.ts';
import { fillTemplate } from '../../runbooks/format/template.ts';
import { type CopyValue, findCopyValues } from './copy-values.ts';
import { isFaulty, isOfCopy, isProof, type ProofMark } from './proof-marks.ts';

type Values = Readonly<Record<string, string>>;

export interface CopySources {
  recognise(backup: NamedBackup): Promise<RecognisedBackup | ProbeResult>;
  marks(): readonly ProofMark[];
  builtIns: Values;
  dead: readonly string[];
  now: number;
}

/** With the mark of the chosen copy, by which readiness is judged. */
export interface CopyOffer extends CopySlot {
  /** Whether the run may hold on to the chosen copy by its value. A step with `before` finds out more than a name says. */
  mayPin: boolean;
  isChosen(mark: ProofMark): boolean;
  mark: ProofMark | null;
}

interface Listing {
  copies: DatedCopy[];
  at: string;
}

const MOST_COPIES = 400;

/** @param values all that the run has, with its built-in ones */
export async function offerCopies(runbook: Runbook, values: Values, sources: CopySources): Promise<CopyOffer[]> {
  const needed = findCopyValues(runbook).filter(({ step }) => {
    const judged = evaluateExpression(step?.when ?? 'true', valueTypes(runbook), values);
    return judged.kind !== 'value' || judged.value;
  });
  const marks =
    needed.length === 0 ? [] : sources.marks().filter(({ check, proof }) => check === null || proof == null);
  return Promise.all(
    needed.map(async (slot) => {
      const before = nullIfRefused(() => fillTemplate(slot.step?.before ?? '', values, { in: 'text' }));
      const listing =
        before === null
          ? 'A step of the run finds out which copy is needed.'
          : await list(slot, runbook, values, sources);
      const about = { name: slot.name, title: slot.title, check: slot.check?.id ?? null, mayPin: before === '' };
      if (typeof listing === 'string')
        return { ...about, copies: [], chosen: null, problem: listing, mark: null, isChosen: () => false };
      const early = listing.copies.filter(
        ({ made_at }) => before === '' || Date.parse(made_at) < Date.parse(before ?? ''),
      );
      return {
        ...about,
        ...judge(
          { ...listing, copies: early },
          { slot, runbook, value: values[slot.name] ?? '', marks, now: sources.now },
        ),
      };
    }),
  );
}

/** @returns a sentence where they cannot be listed */
async function list(
  { name, backup, step }: CopyValue,
  runbook: Runbook,
  values: Values,
  sources: CopySources,
): Promise<Listing | string> {
  if (backup === null) {
    const { candidates = [] } =
      resolveParams(runbook, {}, 'live', sources).questions.find((one) => one.name === name) ?? {};
    return { at: '', copies: candidates.flatMap(describeFile) };
  }
  try {
    const filled = BackupToProve.strip().parse(
      fillNestedTemplates(backup, (text) => fillTemplate(text, values, { in: 'text' })),
    );
    const isFirstDown = step?.needs_alive.some((service) => sources.dead.includes(service)) === true;
    const problems: string[] = [];
    for (const source of sourcesOf(filled).slice(isFirstDown ? 1 : 0)) {
      const found = await sources.recognise(source);
      if (!('outcome' in found)) return { at: found.source.at, copies: found.copies };
      problems.push(found.summary);
    }
    return problems.join(' ') || 'The place of the backup is marked as down.';
  } catch (thrown) {
    return describeError(thrown);
  }
}

function describeFile(at: string): DatedCopy[] {
  const file = statSync(at, { throwIfNoEntry: false });
  if (file === undefined) return [];
  const name = basename(at);
  return [
    { name, at, size: file.isFile() ? file.size : 0, made_at: iso(dateBackup({ name, fileMs: file.mtimeMs }).at) },
  ];
}

interface Judging {
  slot: CopyValue;
  runbook: Runbook;
  value: string;
  marks: readonly ProofMark[];
  now: number;
}

function judge(
  listing: Listing,
  { slot, runbook, value, marks, now }: Judging,
): Omit<CopyOffer, 'name' | 'title' | 'check' | 'mayPin'> {
  const place = { at: listing.at, check: slot.check?.id ?? null };
  const { type } = runbook.front.params?.[slot.name] ?? {};
  const isMeant = ({ name, at }: DatedCopy): boolean =>
    ['', 'latest', name, at].includes(value) || (/^[\da-f]{8,64}$/u.test(value) && value.startsWith(name));
  const meant = listing.copies.find(isMeant) ?? describeFile(value)[0];
  const shown = [...new Set([...listing.copies.slice(0, MOST_COPIES), ...(meant === undefined ? [] : [meant])])];
  const markOf = (copy: DatedCopy): ProofMark | null => marks.findLast((mark) => isOfCopy(mark, copy, place)) ?? null;
  const copies = shown.map((copy, index): OfferedCopy => {
    const mark = markOf(copy);
    const standing = standingOf(mark, slot.check?.expires ?? '7d', now);
    const isPath = type === 'file' || type === 'directory' || !listing.copies.includes(copy);
    return {
      name: copy.name,
      value: isPath ? (copy.at ?? copy.name) : copy.name,
      source: copy.at ?? listing.at,
      size: copy.size,
      made_at: mark?.made_at ?? copy.made_at,
      standing,
      note: (mark?.summary ?? compareSize(copy, shown.slice(index + 1, index + 6))).slice(0, 500),
      proven_at: standing === 'proven' || standing === 'outdated' ? (mark?.at ?? null) : null,
      newest_at: mark?.newest_at ?? null,
    };
  });
  return {
    copies,
    chosen: meant === undefined ? null : (copies[shown.indexOf(meant)] ?? null),
    problem: copies.length === 0 ? 'There is no copy.' : null,
    mark: meant === undefined ? null : markOf(meant),
    isChosen: (mark) => meant !== undefined && isOfCopy(mark, meant, place),
  };
}

function standingOf(mark: ProofMark | null, expires: string, now: number): CopyStanding {
  if (mark === null) return 'none';
  if (!isProof(mark)) return isFaulty(mark) ? 'failed' : 'none';
  return addPeriod(new Date(mark.at), expires).getTime() > now ? 'proven' : 'outdated';
}

function compareSize({ size }: DatedCopy, older: readonly DatedCopy[]): string {
  const usual = older.map((one) => one.size).sort((a, b) => a - b)[Math.floor(older.length / 2)] ?? 0;
  return size < usual * 0.8 ? `It has ${Math.round((100 * size) / usual)} % of the usual size.` : '';
}
