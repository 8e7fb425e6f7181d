/** Reads an example as it is shipped, with its template file. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Example } from '../../../../contract/demo.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import { parseYamlOrThrow } from '../../../base/files/read-yaml.ts';
import { findInstallation } from '../../../base/tool/installation.ts';
import { TEMPLATE_FILE } from '../../../runbooks/format/examples.ts';
import { readBesideOnDisk } from '../../../runbooks/format/includes.ts';
import { listRunbooks } from '../../../runbooks/format/library.ts';
import { findSystem } from '../../../runbooks/system-file/read-system.ts';
import type { System } from '../../../runbooks/system-file/system.ts';
import { TemplateFile } from './template-file.ts';

export interface ExampleTemplate {
  name: Example;
  folder: string;
  file: TemplateFile;
  system: System;
  /** The runbook that becomes the rebuild. */
  main: Runbook;
  others: Runbook[];
}

export function readExample(name: Example): ExampleTemplate {
  const folder = join(findInstallation().runbooks, name);
  const path = join(folder, TEMPLATE_FILE);
  const file = parseYamlOrThrow(TemplateFile, readFileSync(path, 'utf8'), path);
  const { system } = findSystem(name, readBesideOnDisk(path));
  const runbooks = listRunbooks([folder]).flatMap(({ runbook }) => runbook ?? []);
  const main = runbooks.find(({ front }) => front.id === file.rebuild.runbook);
  if (system === null || main === undefined) throw new Error(`the example ${name} is invalid`);
  return { name, folder, file, system, main, others: runbooks.filter((runbook) => runbook !== main) };
}
