import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { APPLICATIONS } from '../../../electron/engine/applications/catalogue.ts';
import { applicationOfImage } from '../../../electron/engine/applications/detect.ts';
import { parseApplication } from '../../../electron/engine/applications/read-catalogue.ts';
import { readTemplate } from '../../../electron/engine/features/system-plan/templates/templates.ts';

// Importing the catalogue has validated every file against the schema.
it.each(APPLICATIONS)('the file of $name is consistent', (application) => {
  const { name, detect, health_page: page, database, layouts, template, import: commands } = application;
  expect(
    APPLICATIONS.filter((other) => other.name === name),
    'name is used twice',
  ).toHaveLength(1);
  for (const image of detect.images) {
    const found = applicationOfImage(`registry.example.com:5000/${image.replaceAll('*', 'x')}:1@sha256:00`);
    expect(found?.name, `detect.images: another file claims ${image}`).toBe(name);
  }
  if (page !== undefined) expect(database, 'health_page needs database.tables').toBeDefined();
  if (template !== undefined) expect(() => readTemplate(template.name), 'template.name').not.toThrow();
  if (commands === undefined) return;
  expect(
    layouts.some(({ is_export }) => is_export),
    'import needs a layout with is_export',
  ).toBe(true);
  const input = [commands.ready, ...commands.run].join('\n');
  expect(() => execFileSync('sh', ['-n'], { input }), 'import.ready or import.run').not.toThrow();
});

it.each([
  ['port: web', /^notes\.yaml: port: /u],
  ['prot: 80', /^notes\.yaml: top level: .*prot/u],
  ['layouts: [{ file: "(" }]', /^notes\.yaml: layouts\.0\.file: expected a regular expression$/u],
  [
    'master_key: { encrypted: { tables: [a], columns: { a.b: rot13 } } }',
    /^notes\.yaml: master_key\..*a\.b: .*fernet/u,
  ],
  ['name: Twice', /^notes\.yaml: .*line 4/u],
])('names the file and the field for %s', (line, message) => {
  const text = `name: Notes\ndocumentation: https://example.com/\ndetect: { images: [notes] }\n${line}`;
  expect(() => parseApplication('notes.yaml', text)).toThrow(message);
});
