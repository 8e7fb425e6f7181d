import { Linter } from 'eslint';
import { expect, it } from 'vitest';
import { textsInOnePlace } from '../../scripts/texts-in-one-place.mjs';

it.each([
  ['<p>Nothing is down</p>', 1],
  ['<Button label="Save status" />', 1],
  ["<p>{isDown ? 'Down' : 'Up'}</p>", 2],
  ['<p title={`Saved by ${name}`} />', 1],
  ['<p className="quiet note">{OUTAGE.empty}, {count}</p>', 0],
  ['<kbd>Ctrl K</kbd>', 0],
])('the lint rule for texts of screens finds in %s: %i', (markup, count) => {
  const found = new Linter().verify(markup, {
    languageOptions: { parserOptions: { ecmaFeatures: { jsx: true } } },
    plugins: { house: { rules: { texts: textsInOnePlace } } },
    rules: { 'house/texts': 'error' },
  });
  expect(found.map(({ ruleId }) => ruleId)).toEqual(Array(count).fill('house/texts'));
});
