/** Copies the Secrets and ConfigMaps that a rebuild is about to replace or delete. */
import { hash } from 'node:crypto';
import type { KeptItem } from '../../../../contract/rebuild.ts';
import { entriesAt, textAt } from '../../../base/files/foreign-yaml.ts';
import { apply } from './apply.ts';
import { Cluster } from './cluster.ts';
import { findLaterRevisions } from './helm-records.ts';
import { type Fields, idOf } from './objects.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { KEPT_MARK } from '../own-marks.ts';

const isSecretOrConfigMap = (id: string): boolean => /^(?:secret|configmap)\//u.test(id);

/** Returns all values in Base64. */
function dataOf(object: Fields | undefined): Map<string, string> {
  const isSecret = object?.['kind'] === 'Secret';
  const data = new Map<string, string>();
  for (const [key, value] of entriesAt(object, isSecret ? 'data' : 'binaryData')) data.set(key, String(value));
  for (const [key, value] of entriesAt(object, isSecret ? 'stringData' : 'data'))
    data.set(key, Buffer.from(String(value)).toString('base64'));
  return data;
}

function losesData(existing: Fields, replacement: Fields | undefined): boolean {
  // The cluster fills in such a token itself.
  if (existing['type'] === 'kubernetes.io/service-account-token') return false;
  const wanted = dataOf(replacement);
  return [...dataOf(existing)].some(([key, value]) => wanted.get(key) !== value);
}

/**
 * The copy has none of the original's labels, owners or type, so no controller uses or deletes it. Its name depends on
 * the original's version, so a retry writes the same copy, and a later rebuild another one.
 */
function copyOf(object: Fields, system: string): Fields {
  const id = idOf(object);
  const version = [id, textAt(object, 'metadata', 'uid'), textAt(object, 'metadata', 'resourceVersion')];
  const readable = id.replace(/[^a-z0-9]+/gu, '-').slice(0, 60);
  const name = `blackstart-kept-${readable}-${hash('sha256', version.join(' ')).slice(0, 8)}`;
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name, labels: { [KEPT_MARK]: labelOf(system) }, annotations: { [KEPT_MARK]: id } },
    data: Object.fromEntries(dataOf(object)),
  };
}

/** A label's value has at most 63 characters, and ends with a letter or digit. */
const labelOf = (system: string): string => system.slice(0, 63).replace(/[^a-z0-9]+$/u, '');

/**
 * Later Helm revisions are kept too, because the rebuild deletes them with the values that they hold.
 * @throws EngineError `bad`
 */
export async function keepReplacedObjects(context: RebuildContext, planned: readonly Fields[]): Promise<void> {
  if (!context.isLive) return;
  const replacements = new Map(planned.map((one) => [idOf(one), one]));
  const deleted = (await findLaterRevisions(context)).map((name) => `secret/${name}`);
  const existing = await new Cluster(context).get([...replacements.keys(), ...deleted].filter(isSecretOrConfigMap));
  const copies = existing
    .filter((one) => losesData(one, replacements.get(idOf(one))))
    .map((one) => copyOf(one, context.system.system));
  await apply(context, copies);
  for (const copy of copies) context.print(`Kept: ${idOf(copy)}`);
}

/** @throws EngineError `bad` */
export async function listKeptObjects(context: RebuildContext): Promise<KeptItem[]> {
  const selector = `--selector=${KEPT_MARK}=${labelOf(context.system.system)}`;
  const copies = await new Cluster(context).get(['secrets'], [selector]);
  return copies.map((one) => ({ original: textAt(one, 'metadata', 'annotations', KEPT_MARK) ?? '', copy: idOf(one) }));
}
