import { expect, it } from 'vitest';
import { fillPieces, fillText } from '../../../electron/contract/scenario/fill-text.ts';

it.each([
  ['{{system}} is down. It is {{copy_age}} old. Go on.', 'Shop is down. Go on.'],
  ['Call {{insurer|your insurer}}. {{ system | It }} waits.', 'Call your insurer. Shop waits.'],
  ['Ask Dr. {{administrator}} now. Then wait.', 'Then wait.'],
  ['See Art. 33 and {{insurer}}. Then wait.', 'Then wait.'],
  ['Use e.g. {{insurer}} for it. Then wait.', 'Then wait.'],
  ['He says: “It is late. Call {{insurer}}.” Then he leaves.', 'Then he leaves.'],
  ['It is 07:30. "Hurry. Call {{insurer}}."', 'It is 07:30.'],
  ['Call {{insurer|them. Or us}} today. {{region}} is lost!', 'Call them. Or us today.'],
  ['{{insurer}} pays.\n\nOne.\n\n{{region}} burns.\n\nTwo:\n- {{supplier}}\n- three', 'One.\n\nTwo:\n- three'],
  ['{{constructor}} is no fact.', ''],
])('fills in %j without leaving a partial sentence', (text, filled) => {
  expect(fillText(text, { system: 'Shop' })).toBe(filled);
});

it('marks only facts, and never parses a fact as scenario text', () => {
  const system = 'A. {{insurer}} $& <b>';
  expect(fillPieces('{{system}} and {{region|more}}', { system })).toEqual([
    { text: system, isFact: true },
    { text: ' and ', isFact: false },
    { text: 'more', isFact: false },
  ]);
});
