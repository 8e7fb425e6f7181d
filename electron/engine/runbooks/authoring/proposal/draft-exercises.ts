/** Writes what makes imported steps an ordinary runbook: its prerequisites, its schedule and a tabletop exercise. */
import { mayChangeAnything } from '../../format/drafts/imported-steps.ts';
import type { FrontMatter } from '../../../../contract/front-matter.ts';
import { escapeTemplate, formatBlock, shorten } from '../runbook-text.ts';
import { type DraftStep, titleOf } from './draft-steps.ts';
import { findBackupLocation } from './facts.ts';
import { roleIdOf } from './format-draft.ts';
import type { DecidedRow } from './rows.ts';

const checkIdOf = (index: number): string => `prerequisite-${index + 1}`;

export function formatChecks(prerequisites: readonly DecidedRow[]): string[] {
  const blocks = prerequisites.map(({ plain }, index) => {
    const at = findBackupLocation(plain);
    const statement = escapeTemplate(shorten(plain, 500));
    const check =
      at === undefined
        ? { kind: 'attest', statement, expires: '90d' }
        : { kind: 'backup', at, level: 'restored', expires: '7d' };
    return formatBlock('check', {
      id: checkIdOf(index),
      title: escapeTemplate(titleOf(plain)) || 'Prerequisite',
      ...check,
      severity: 'blocker',
    });
  });
  return blocks.length === 0 ? [] : ['## Readiness', ...blocks];
}

/** @param every Undefined if another runbook of the plan has the schedule. */
export function planDrills(
  title: string,
  steps: readonly DraftStep[],
  every: string | undefined,
  rto: string | undefined,
): FrontMatter['drills'] {
  const canRehearse = steps.some(({ isRehearsed, fields }) => isRehearsed === true && fields !== null);
  const tabletop = {
    kind: 'tabletop' as const,
    title: shorten(`Tabletop: ${title}`, 190),
    objective: 'Everyone knows their steps, and has the access that they need',
    success: [
      'The plan says what to do when a step fails',
      ...(rto === undefined ? [] : [`The recovery would meet the RTO of ${rto}`]),
    ],
  };
  if (every === undefined) return [tabletop];
  return canRehearse
    ? [{ kind: 'rehearsal', title: shorten(`Rehearsal: ${title}`, 190), every }, tabletop]
    : [{ ...tabletop, every }];
}

/** Each inject takes away something that the plan relies on. */
export function formatInjects(steps: readonly DraftStep[], prerequisites: readonly DecidedRow[]): string[] {
  const own = steps.filter(({ asks, approver }) => asks === undefined && approver === undefined);
  const restores = own.find(({ title, command }) => /restor|recover/iu.test(command ?? title));
  const changes = own.find(({ fields }) => fields !== null && mayChangeAnything(fields));
  const main = restores ?? changes ?? own[Math.floor(own.length / 2)];
  const approver = steps.find((step) => step.approver !== undefined)?.approver;
  const [needed] = prerequisites;
  const injects = [
    needed && {
      id: 'prerequisite-missing',
      title: 'A prerequisite is missing',
      text: `This is not available: ${titleOf(needed.plain)}.`,
      affects: [checkIdOf(0)],
      outcome: 'fail',
      expect: { action: 'Name another way to get it', within: '10m', score: 10 },
    },
    approver && {
      id: 'approver-absent',
      title: 'The approver cannot be reached',
      text: `${approver} does not answer.`,
      absent: [roleIdOf(approver)],
      expect: { action: 'Name who decides instead', within: '10m', score: 10 },
    },
    main && {
      id: 'step-fails',
      title: 'A step fails',
      text: `"${main.title}" fails, and a second attempt fails too.`,
      expect: { action: 'Agree on a fallback, and tell the users about the delay', within: '15m', score: 10 },
    },
  ].filter((inject) => typeof inject === 'object');
  const blocks = injects.map((inject, index) =>
    formatBlock('inject', { ...inject, text: escapeTemplate(inject.text), at: `H+0:${index + 1}0` }),
  );
  return blocks.length === 0 ? [] : ['## Tabletop injects', ...blocks];
}
