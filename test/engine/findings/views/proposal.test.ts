import { expect, it } from 'vitest';
import { printProposedFindings } from '../../../../electron/cli/add-system/print-server.ts';
import { expectView, oneOfEachCode } from '../../../support/findings.ts';

it('the proposal prints every finding, with the option that decides it', () => {
  const decision = { kind: 'problem', row: 'shop', exclusion: 'volume:cronjob/export/out' } as const;
  const findings = oneOfEachCode('shop').map((one) => (one.code === 'prerequisite' ? { ...one, decision } : one));
  const lines: string[] = [];
  printProposedFindings(
    { interactive: false, paint: (_, text) => text, line: (...more) => void lines.push(...more) },
    { findings },
    { all: true },
  );
  expectView('proposal', findings, lines.join(' '));
  expect(lines.join(' ')).toMatch(/d1 .* --exclude shop\/volume:cronjob\/export\/out=REASON$/u);
});
