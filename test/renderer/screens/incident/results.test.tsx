import { expect, it } from 'vitest';
import type { ClosingAnswers } from '../../../../electron/contract/closing.ts';
import { formatDataLoss } from '../../../../electron/contract/wording.ts';
import { StatusFields } from '../../../../renderer/src/screens/completion/close/StatusFields.tsx';
import { INCIDENTS } from '../../../../renderer/src/screens/reports/texts.ts';
import { markupOf, textOf } from '../../../support/static-screen.tsx';
import { Figures } from '../../../../renderer/src/screens/completion/Figures.tsx';
import { summariseAttempt } from '../../../../electron/contract/summarise-incident.ts';
import type { RunView } from '../../../../electron/contract/run.ts';
import { runView } from '../../../support/run-view.ts';

const members = ['blog', 'gitea', 'proxy'].map((system) => ({ system, site: 'office' }));

it.each<[ClosingAnswers['works'], string[]]>([
  [{}, ['Blog, Gitea and Proxy']],
  [{ blog: 'yes', gitea: 'no', proxy: 'yes' }, ['Blog and Proxy', 'Gitea']],
])('closing asks once for the systems of a server with the same result: %j', (proposed, subjects) => {
  const markup = markupOf(<StatusFields members={members} proposed={proposed} value={proposed} onChange={() => {}} />);
  const [unfolded = ''] = markup.split('<details');
  expect(unfolded.match(/(?<=Status of )[^<]+/gu)).toEqual(subjects);
});

it('does not count the systems of an incident as attempts', () => {
  const blog = { system: 'blog' };
  expect([members, [...members, blog], [blog, blog]].map(INCIDENTS.attempts)).toEqual([
    '3 systems',
    '3 systems, 1 retry',
    '2 attempts',
  ]);
});

it.each([
  [956, '15 min 56 s'],
  [91_250, '25 h 20 min'],
  [86_412, '1 d and 12 s'],
])('shows a data loss of %i s as %s', (seconds, text) => {
  expect(formatDataLoss(seconds, 86_400)).toBe(text);
});

const figuresOf = (run: RunView): string => textOf(<Figures summary={summariseAttempt(run)} runs={[run]} />);

it('does not call the RPO met if a person has only stated the time of the data', () => {
  const measured = runView();
  const stated = figuresOf({ ...measured, rpo: { ...measured.rpo, stated_by: 'Kim' } });
  expect(figuresOf(measured)).toContain('RPO met');
  expect(stated).toContain('Within RPO, as stated');
  expect(stated).not.toContain('RPO met');
});

it('counts no health check if the runbook has none', () => {
  expect(figuresOf(runView())).toContain('Health checks Not verified None');
});
