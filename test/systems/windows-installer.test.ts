/** Building the installer requires tools from GitHub, so only its configuration is tested here. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { MODULES, ROOT } from '../../scripts/places.mjs';

it('the Windows installer is configured not to add elevate.exe to the signed folder', () => {
  const config: unknown = parse(readFileSync(join(ROOT, 'electron-builder.yml'), 'utf8'));
  const schema: unknown = JSON.parse(readFileSync(join(MODULES, 'app-builder-lib', 'scheme.json'), 'utf8'));
  expect(schema).toHaveProperty('definitions.NsisOptions.properties.packElevateHelper');
  expect(config).toHaveProperty('nsis.packElevateHelper', false);
  // electron-builder ignores the option for a per-machine installation.
  expect(config).not.toHaveProperty('nsis.perMachine', true);
});
