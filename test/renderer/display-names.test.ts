import { expect, it } from 'vitest';
import { compareTitles } from '../../electron/engine/runbooks/format/compare-titles.ts';
import { systemName } from '../../electron/contract/wording.ts';
import { listExamples } from '../../electron/engine/features/system-plan/templates/copy-example.ts';
import { formatEvidence } from '../../renderer/src/screens/readiness/texts.ts';

it('spells each example as its system file does', () => {
  const examples = listExamples();
  expect(examples.map(({ name }) => name)).toContain('akko');
  for (const { name, title } of examples) expect(title.split(' ')[0]).toBe(systemName(name));
  expect(['booking-portal', 'gitlab-eu'].map(systemName)).toEqual(['Booking Portal', 'GitLab Eu']);
});

it('sorts numbered titles by their number', () => {
  const titles = ['Drill 10', 'drill 2', 'Backup', 'Drill 1'].map((title) => ({ title })).sort(compareTitles);
  expect(titles.map(({ title }) => title)).toEqual(['Backup', 'Drill 1', 'drill 2', 'Drill 10']);
});

it.each(['the last entry of the record', 'the record since it was written'])('shows "%s" as the audit log', (name) => {
  expect(formatEvidence('witnesses', [{ name }])).toBe('Name: the last audit log entry');
});
