import { expect, it } from 'vitest';
import { lintSamples } from '../support/lint-samples.ts';

const SAMPLES = [
  ['<p>Nothing is down</p>', 1],
  ['<Button label="Save status" />', 1],
  ["<p>{isDown ? 'Down' : 'Up'}</p>", 2],
  ['<p title={`Saved by ${name}`} />', 1],
  ['<p className="quiet note">{OUTAGE.empty}, {count}</p>', 0],
  ['<kbd>Ctrl K</kbd>', 0],
  ['<p>{number}&ensp;{title}</p>', 0],
] as const;
const messages = lintSamples(
  'texts-in-one-place',
  SAMPLES.map(([markup]) => markup),
);

it.each(SAMPLES)('the UI text lint rule finds in %s: %i', (markup, count) => {
  expect(messages.get(markup)).toHaveLength(count);
});
