import { expect, it } from 'vitest';
import { rememberSystemTitle, systemName } from '../../electron/contract/wording.ts';

it.each([
  ['cafe-nord-kasse', 'Café Nord-Kasse', 'Café Nord-Kasse'],
  ['d-druckerei', '3D-Druckerei', '3D-Druckerei'],
  ['lager-sofia', 'Склад', 'Склад'],
  ['lower-case-till', 'lower-case-till', 'Lower Case Till'],
  ['pier', 'Bring the pier back', 'Pier'],
  ['quay-b', 'Quay <b>', 'Quay B'],
])('names the system %s with the title "%s" as "%s"', (id, title, name) => {
  rememberSystemTitle(id, title);
  expect(systemName(id)).toBe(name);
});
