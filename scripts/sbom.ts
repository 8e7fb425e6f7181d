/** Generates a CycloneDX SBOM that covers bundled libraries, unbundled modules, Node and Electron. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { VERSION } from '../electron/engine/base/platform/version.ts';

const Library = z.object({
  name: z.string(),
  version: z.string(),
  identifier: z.string().optional(),
  license: z.string().optional(),
});

/** @param stage The folder created by `stagePackage`. */
export function formatSbom(stage: string, electron: string): string {
  const read = (pattern: string): unknown[] =>
    globSync(pattern, { cwd: stage }).flatMap((file): unknown => JSON.parse(readFileSync(join(stage, file), 'utf8')));
  const libraries = z
    .array(Library)
    .parse([...read('*/build/*/licenses*.json'), ...read('unpacked/node_modules/{*,@*/*}/package.json')]);
  const components = [
    ...libraries.map(({ name, version, identifier, license }) =>
      component('library', name, version, `pkg:npm/${name.replace('@', '%40')}@${version}`, identifier ?? license),
    ),
    component('framework', 'electron', electron, `pkg:npm/electron@${electron}`, 'MIT'),
    component('platform', 'node', process.versions.node, `pkg:generic/node@${process.versions.node}`, 'MIT'),
  ];
  const once = [...new Map(components.map((one) => [one.purl, one])).values()];
  return `${JSON.stringify(
    {
      bomFormat: 'CycloneDX',
      specVersion: '1.6',
      serialNumber: `urn:uuid:${crypto.randomUUID()}`,
      version: 1,
      metadata: {
        component: component('application', 'blackstart', VERSION, `pkg:generic/blackstart@${VERSION}`, 'Apache-2.0'),
      },
      components: once.toSorted((a, b) => (a.purl < b.purl ? -1 : 1)),
    },
    null,
    2,
  )}\n`;
}

function component(type: string, name: string, version: string, purl: string, license: string | undefined) {
  return { type, name, version, purl, ...(license === undefined ? {} : { licenses: [{ expression: license }] }) };
}
