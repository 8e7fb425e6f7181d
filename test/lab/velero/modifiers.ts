/**
 * Implements restore filters (`--exclude-resources`, `--selector`) and modifiers (`--resource-modifier-configmap`,
 * limited to merge patches of plain `spec` fields).
 */
import { parse as parseYaml } from 'yaml';
import { z } from 'zod';
import type { Cluster } from './cluster.ts';
import { NAMESPACE, type Stored } from './resources.ts';

const Modifiers = z.strictObject({
  version: z.literal('v1'),
  resourceModifierRules: z.array(
    z.strictObject({
      conditions: z.strictObject({ groupResource: z.string(), resourceNameRegex: z.string().default('') }),
      mergePatches: z.array(z.strictObject({ patchData: z.string() })),
    }),
  ),
});
const Patch = z.strictObject({ spec: z.record(z.string(), z.union([z.boolean(), z.number(), z.string()])) });

/** Returns a resource name such as `cronjobs.batch` or `pods`. Only correct for kinds whose plural adds an "s". */
export function resourceOf({ kind, apiVersion }: Stored): string {
  return [`${kind.toLowerCase()}s`, ...apiVersion.split('/').slice(0, -1)].join('.');
}

/** @param selector only the form `LABEL notin (VALUE)` is supported */
export function isSelected({ metadata }: Stored, selector: string | undefined): boolean {
  if (selector === undefined) return true;
  const [, label, value] = /^(\S+) notin \((\S+)\)$/u.exec(selector) ?? [];
  if (label === undefined) throw new Error(`the stand-in does not know the selector ${selector}`);
  return metadata.labels?.[label] !== value;
}

export function applyModifiers(cluster: Cluster, configMap: string | undefined, objects: Stored[]): Stored[] {
  if (configMap === undefined) return objects;
  const text = cluster.kubectl([
    '--namespace',
    NAMESPACE,
    'get',
    'configmap',
    configMap,
    '--output=jsonpath={.data.*}',
  ]);
  const rules = Modifiers.parse(parseYaml(text)).resourceModifierRules;
  return objects.map((object) =>
    rules
      .filter(({ conditions }) => conditions.groupResource === resourceOf(object))
      .filter(({ conditions }) => new RegExp(conditions.resourceNameRegex, 'u').test(object.metadata.name))
      .flatMap(({ mergePatches }) => mergePatches.map(({ patchData }) => Patch.parse(parseYaml(patchData))))
      .reduce<Stored>((patched, { spec }) => ({ ...patched, spec: { ...patched.spec, ...spec } }), object),
  );
}
