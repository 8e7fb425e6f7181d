/** `demo.yaml`, which describes the demo of one example. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import type { Example } from '../../../../contract/demo.ts';
import { Id, Name } from '../../../../contract/scalars.ts';
import { parseYamlOrThrow } from '../../../base/files/read-yaml.ts';
import { findInstallation } from '../../../base/tool/installation.ts';
import { DEMO_FILE } from '../../../runbooks/format/examples.ts';

export const SampleFormat = z.enum(['sqlite', 'postgres-plain', 'postgres-custom', 'pgbackrest']);
export type SampleFormat = z.infer<typeof SampleFormat>;

export const DemoFile = z.strictObject({
  /** The runbook or partial runbook to walk through. */
  runbook: Id,
  /** The host name in the certificate and the manifests. */
  hostname: z.string(),
  backup: z.strictObject({ format: SampleFormat, database: Name }),
  /** The step that restores the database, and the target that a temporary database replaces from then on. */
  restore: z.strictObject({ step: Id, target: Id }),
  /** The runbook's name for the master key, if a step in `local_steps` uses it. */
  master_key: Name.default('master_key'),
  /** Steps that only use the sample data and the run's folder, and therefore run as written. */
  local_steps: z.array(Id).default([]),
  /** The options that fit the sample data, keyed by the name in a decision's `as`. The first is the scripted answer. */
  decisions: z.record(Name, z.array(Id).min(1)).default({}),
  /**
   * Values for parameters, and for what simulated steps would capture. They may use `{{sample_backup}}` and
   * `{{sample_time}}`.
   */
  params: z.record(Name, z.coerce.string()).default({}),
  /** See `sample-tables.ts` for the kinds of columns. */
  tables: z.record(Name, z.strictObject({ rows: z.int().min(1), columns: z.record(Name, z.string()) })),
});
export type DemoFile = z.infer<typeof DemoFile>;

export function readDemoFile(example: Example): DemoFile {
  const path = join(findInstallation().runbooks, example, DEMO_FILE);
  return parseYamlOrThrow(DemoFile, readFileSync(path, 'utf8'), path);
}
