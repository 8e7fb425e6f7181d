/** The answers that Enter gives at every prompt of `system add` without a source. */
import { posix } from 'node:path';
import type { RestoreTest } from '../../contract/restore-test.ts';
import {
  isAtUrl,
  type PartAnswer,
  proposeAnswers,
  proposeTarget,
  type SystemAnswers,
  type SystemPart,
  targetProblem,
} from '../../contract/system-answers.ts';
import { offerParts } from '../../engine/features/system-plan/offer-parts.ts';
import { systemIdOf } from '../../engine/features/system-plan/own-systems.ts';
import type { KeepOptions } from '../prove/keep-options.ts';

/** Databases come first. */
export const listParts = (proofs: readonly RestoreTest[]): SystemPart[] =>
  proofs.flatMap(offerParts).toSorted((a, b) => Number(a.kind === 'folder') - Number(b.kind === 'folder'));

/** No part is selected yet. */
export function defaultAnswers(proofs: readonly RestoreTest[], options: KeepOptions): SystemAnswers {
  const proposed = proposeAnswers(proofs);
  return { ...proposed, rto: options.rto ?? proposed.rto, rpo: options.rpo ?? proposed.rpo, parts: [] };
}

/** Where the prompt would reject the default target as shared or already used, the part gets a numbered one. */
export function defaultTargets(
  proofs: readonly RestoreTest[],
  name: string,
  into: string,
): (SystemPart & PartAnswer)[] {
  const offered = listParts(proofs);
  const ticked = offered.filter((part) => part.ticked);
  const replaced = new Set<string>();
  return (ticked.length > 0 ? ticked : offered.slice(0, 1)).map((part, index) => {
    const targetAt = (usual_place: string): string =>
      proposeTarget({ ...part, usual_place }, systemIdOf(name), '', into);
    const usual = targetAt(part.usual_place);
    const key = `${part.kind} ${usual}`;
    const isExclusive = !isAtUrl(part) && part.keeps_others !== true;
    const isRejected = targetProblem(part, usual) !== null || (isExclusive && replaced.has(key));
    if (isExclusive) replaced.add(key);
    const stem = posix.basename(part.usual_place).replace(/\W/gu, '_').slice(0, 50) || 'files';
    return { ...part, to: isRejected ? targetAt(`${stem}_${index + 1}`) : usual, owner: '' };
  });
}
