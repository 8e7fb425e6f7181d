/** Parses dpkg's files `status` and `diversions`. */
import { isOfKernelRelease, isOwnPackage } from '../name-patterns.ts';
import { compareVersions } from './versions.ts';

export const DPKG_FOLDER = '/var/lib/dpkg';

export interface Relation {
  name: string;
  /** Both are empty if any version will do. */
  operator: string;
  version: string;
}

export interface Package {
  /** As the files in dpkg's `info` folder are named: with the architecture if several can be installed. */
  id: string;
  name: string;
  version: string;
  /** False if at most its configuration is left. */
  isInstalled: boolean;
  isEssential: boolean;
  /** True if each server keeps its own version, or none. */
  isOwn: boolean;
  /** Each entry lists alternatives. */
  depends: Relation[][];
  provides: Relation[];
  conffiles: string[];
}

export interface Diversion {
  from: string;
  to: string;
  /** The package whose file is at `from`, or a colon for the administrator's. */
  by: string;
}

const PACKAGE_ID = /^[a-z\d][\w.+-]*(?::[\w-]+)?$/iu;
const ORDERS: Readonly<Record<string, readonly number[]>> = {
  '<<': [-1],
  '<=': [-1, 0],
  '=': [0],
  '>=': [0, 1],
  '>>': [1],
};

function parseRelation(text: string): Relation[] {
  const [, name, operator = '', version = ''] = /^\s*([^\s:(]+)[^(]*(?:\(([<=>]+)\s*([^\s)]+))?/u.exec(text) ?? [];
  return name === undefined ? [] : [{ name, operator, version }];
}

export function parseRelations(field: string): Relation[][] {
  const entries = field.split(',').map((entry) => entry.split('|').flatMap(parseRelation));
  return entries.filter(({ length }) => length > 0);
}

/** Such a package, usually a prebuilt module, cannot be installed beside another kernel. */
export const requiresKernelRelease = (depends: Package['depends']): boolean =>
  depends.some((alternatives) => alternatives.every(({ name }) => isOfKernelRelease(name)));

function parsePackage(paragraph: string): Package {
  const fields = new Map(paragraph.split(/\n(?=\S)/u).map((line) => [line.split(':', 1)[0], line]));
  const field = (name: string): string => (fields.get(name) ?? '').slice(name.length + 1).trim();
  const name = field('Package');
  const depends = parseRelations(`${field('Pre-Depends')},${field('Depends')}`);
  return {
    id: field('Multi-Arch') === 'same' ? `${name}:${field('Architecture')}` : name,
    name,
    version: field('Version'),
    isInstalled: !/ (?:config-files|not-installed)$/u.test(field('Status')),
    isEssential: field('Essential') === 'yes' || field('Protected') === 'yes',
    isOwn: isOwnPackage(name) || requiresKernelRelease(depends),
    depends,
    provides: parseRelations(field('Provides')).flat(),
    conffiles: field('Conffiles').match(/(?<=^ ?)\/.*(?= [\da-f]{32}$)/gmu) ?? [],
  };
}

export function parseStatus(text: string): Package[] {
  const paragraphs = text.trim().split(/\n\n+/u);
  return paragraphs.map(parsePackage).filter(({ id }) => PACKAGE_ID.test(id));
}

export function parseDiversions(text: string): Diversion[] {
  const entries = [...text.matchAll(/^(\/.*)\n(\/.*)\n(.+)$/gmu)];
  return entries.map(([, from = '', to = '', by = '']) => ({ from, to, by }));
}

/** The function returns the packages that satisfy a relation, under their own name or one that they provide. */
function indexPackages(packages: readonly Package[]): (relation: Relation) => Package[] {
  const offers = packages.flatMap((owner) =>
    [owner, ...owner.provides].map(({ name, version }) => ({ name, version, owner })),
  );
  const byName = Map.groupBy(offers, ({ name }) => name);
  return ({ name, operator, version: wanted }) => {
    const fits = (version: string): boolean =>
      operator === '' || (version !== '' && ORDERS[operator]?.includes(compareVersions(version, wanted)) === true);
    return (byName.get(name) ?? []).filter(({ version }) => fits(version)).map(({ owner }) => owner);
  };
}

export function withDependencies(selected: readonly Package[], all: readonly Package[]): Set<Package> {
  const find = indexPackages(all);
  const found = new Set(selected);
  for (const { depends } of found)
    for (const needed of depends.flatMap((alternatives) => alternatives.flatMap(find).slice(0, 1))) found.add(needed);
  return found;
}
