/** One finding of every code, and the check that a view shows exactly those that concern it. */
import { expect } from 'vitest';
import { type Finding, FindingCode, findingsFor, type FindingView } from '../../electron/contract/findings.ts';
import { actionFor, createFinding } from '../../electron/engine/findings/create-finding.ts';

export function oneOfEachCode(system: string): Finding[] {
  return FindingCode.options.map((code) =>
    createFinding(system, {
      code,
      level: 'at-risk',
      subject: `Subject of ${code}`,
      text: `Sample ${code} finding.`,
      since: '2026-09-01T02:00:00.000Z',
      action: actionFor(system, 'open'),
      can_accept: true,
    }),
  );
}

export function expectView(view: FindingView, findings: readonly Finding[], shown: string): void {
  const unwrapped = shown.replaceAll(/\s+/gu, ' ');
  const codesOf = (some: readonly Finding[]) => some.map(({ code }) => code).toSorted();
  const wanted = codesOf(findingsFor(view, findings));
  expect(wanted).not.toEqual([]);
  expect(codesOf(findings.filter(({ text }) => unwrapped.includes(text)))).toEqual(wanted);
}
