/** Maps the storage and ingress classes of the old cluster to those of the new one. */
import { type ClassChoice, NO_CLASS, type RebuildFinding } from '../../../../contract/rebuild.ts';
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { parsePairs } from '../../../rebuild/addresses.ts';
import { failed, passed, warning } from '../../../rebuild/findings.ts';
import { type Fields, fieldsAt, nameOf, recordsAt, removeFields } from './objects.ts';
import { volumesOf } from '../pod-spec.ts';
import { isDefaultClass } from '../cluster-wide-fields.ts';
import type { Providers } from '../../../snapshots/links/cluster-providers.ts';
import { recoverFirst } from './judge-cluster-wide.ts';

/** The predecessor of `ingressClassName`. */
export const INGRESS_CLASS = 'kubernetes.io/ingress.class';

export const ingressClassOf = (ingress: Fields): string =>
  textAt(ingress, 'spec', 'ingressClassName') ?? textAt(ingress, 'metadata', 'annotations', INGRESS_CLASS) ?? NO_CLASS;

/** Returns the `spec` of a claim, or of each claim that a workload creates. */
export function claimSpecsOf(object: Fields): Fields[] {
  if (object['kind'] === 'PersistentVolumeClaim') return [fieldsAt(object, 'spec')];
  const ephemeral = volumesOf(object).flatMap((one) => recordsAt(one, 'ephemeral', 'volumeClaimTemplate'));
  return [...recordsAt(object, 'spec', 'volumeClaimTemplates'), ...ephemeral].map((one) => fieldsAt(one, 'spec'));
}

/**
 * The class of a claim cannot be removed, which the next server-side apply of a manifest without one would attempt. So
 * the cluster fills in its default class itself.
 */
export function withoutDefaultClass(claim: Fields, offered: readonly Fields[]): Fields {
  const defaults = offered.filter(isDefaultClass).map(nameOf);
  if (defaults.length !== 1 || textAt(claim, 'spec', 'storageClassName') !== defaults[0]) return claim;
  const copy = structuredClone(claim);
  removeFields(copy['spec'], 'storageClassName');
  return copy;
}

/**
 * Returns the classes that need a counterpart. A claim template is immutable, so one without a class must stay that way
 * for the next deployment, unless the cluster has no default or the operator chooses a class.
 */
export function listStorageClasses(
  objects: readonly Fields[],
  offered: readonly Fields[] | null,
  given: string,
): string[] {
  const usesDefault = offered?.some(isDefaultClass) === true && parsePairs(given, () => true)?.[NO_CLASS] === undefined;
  const names = objects.flatMap(claimSpecsOf).map((spec) => textAt(spec, 'storageClassName'));
  return names.filter((name) => name !== undefined || !usesDefault).map((name) => name || NO_CLASS);
}

const INSTALL = { storage: 'Install a storage provisioner', ingress: 'Install an ingress controller' };

/**
 * @param offered The classes of the new cluster, or null if they may not be read.
 * @param given The parameter with OLD=NEW pairs.
 */
export function chooseClasses(
  what: 'storage' | 'ingress',
  needed: readonly string[],
  offered: readonly Fields[] | null,
  given: string,
  providers: Providers = new Map(),
): { choices: ClassChoice[]; findings: RebuildFinding[] } {
  const param = `${what}_classes`;
  const pairs = parsePairs(given, (side) => /^[\w][\w./-]*$/u.test(side));
  if (pairs === null)
    return {
      choices: [],
      findings: [failed('classes', `The parameter ${param} is invalid.`, 'Use the form OLD=NEW, with commas.')],
    };
  const chosen = new Map(Object.entries(pairs));
  const options = (offered ?? []).map(nameOf);
  const defaults = (offered ?? []).filter(isDefaultClass).map(nameOf);
  const obvious = [defaults, options].find(({ length }) => length === 1)?.[0] ?? null;
  const choices = [...new Set(needed)].map((old) => ({
    old,
    options,
    new: chosen.get(old) ?? (offered === null || options.includes(old) ? old : obvious),
  }));
  const judge = ({ old, new: now }: ClassChoice): RebuildFinding => {
    const subject = old === NO_CLASS ? `The default ${what} class` : `The ${what} class ${old}`;
    const provider = providers.get(`${what}class/${old}`);
    const install = provider === undefined ? INSTALL[what] : recoverFirst(provider);
    const choose = `${options.length === 0 ? `${install}.` : `Set the parameter ${param} to ${old}=NEW. The cluster has ${options.join(', ')}.`} If it works without a class object, set ${param} to ${old}=${old}.`;
    if (offered === null)
      return {
        about: 'classes',
        outcome: 'unknown',
        text: `The cluster's ${what} classes may not be read.`,
        fix: `Check that it has ${now}.`,
      };
    if (now !== null && options.includes(now))
      return passed(
        'classes',
        now === old ? `${subject} exists.` : `${subject} will be replaced with ${now}.`,
        now === old ? old : `${old} → ${now}`,
      );
    if (now === old)
      return warning('classes', `${subject} does not exist, and is kept.`, 'Make sure that the cluster serves it.');
    return failed(
      'classes',
      now === null ? `${subject} does not exist.` : `The ${what} class ${now} does not exist.`,
      choose,
    );
  };
  const unknown = [...chosen.keys()]
    .filter((old) => !needed.includes(old))
    .map((old) =>
      warning('classes', `The snapshot does not use the ${what} class ${old}.`, `Correct the parameter ${param}.`),
    );
  return { choices, findings: [...choices.map(judge), ...unknown] };
}
