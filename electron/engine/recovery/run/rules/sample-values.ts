/**
 * Sample values for tabletop exercises, where nothing runs to produce real ones. They are display-only and always
 * labelled as examples.
 */
import type { Param } from '../../../../contract/front-matter.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import type { Capture } from '../../../../contract/step.ts';

/** Free text has no sample, because only the runbook author knows its format. */
const SAMPLES: Readonly<Record<Param['type'] | Capture['type'], string | null>> = {
  string: null,
  enum: null,
  int: '100',
  number: '1.5',
  bool: 'true',
  datetime: 'last night at 02:00',
  duration: '15m',
  file: '/backup/newest',
  directory: '/backup',
  host: 'server.example.org',
  url: 'https://example.org',
};

function sampleOfParam(param: Param): string | null {
  if (param.example !== undefined) return param.example;
  if (param.type === 'enum') return param.values[0] ?? null;
  if (param.type === 'int') return String(Math.min(param.max ?? Infinity, Math.max(param.min ?? 100, 100)));
  return SAMPLES[param.type];
}

/** Sample values for a target that a recovery would pin at the start, keyed by field. */
const TARGET_SAMPLES = { context: 'new-cluster', address: 'https://cluster.example.org' };

/** Returns the samples keyed by template variable name. */
export function sampleValues({ front, steps, system }: Runbook): ReadonlyMap<string, string | null> {
  return new Map([
    ...Object.entries(front.params ?? {}).map(([name, param]) => [name, sampleOfParam(param)] as const),
    ...(system?.pins ?? []).flatMap(({ name }) =>
      Object.entries(TARGET_SAMPLES).map(([field, sample]) => [`place.${name}.${field}`, sample] as const),
    ),
    ...steps.flatMap(({ block }) =>
      Object.entries(block.capture ?? {}).map(([name, { type }]) => [name, SAMPLES[type]] as const),
    ),
  ]);
}
