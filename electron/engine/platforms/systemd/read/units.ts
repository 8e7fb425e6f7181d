/** Lists the units of a host, and how they depend on each other. */
import { compareCodeUnits } from '../../../../contract/compare-code-units.ts';
import { EngineError } from '../../../../contract/errors.ts';
import { lastWords } from '../../../base/tool/last-words.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { findPackages } from './packages.ts';
import { ROOT_HINT } from '../../../comparison/root-hint.ts';

export interface Unit {
  name: string;
  description: string;
  isActive: boolean;
  hasFailed: boolean;
  isEnabled: boolean;
  isOneShot: boolean;
  /** The unit file, or for a generated unit the file that it was generated from. */
  file: string;
  /** The package that owns `file`. */
  package: string | null;
  /** Empty for root. */
  user: string;
  triggers: string[];
  /** The units that start with this one. */
  wants: string[];
  /** The units that this one cannot outlive. */
  boundTo: string[];
  after: string[];
}

/** The output of `systemctl show` for one unit. */
export class Properties {
  readonly #values: Map<string, string[]>;

  constructor(output: string) {
    this.#values = Map.groupBy(output.split('\n'), (line) => line.split('=', 1)[0] ?? '');
  }

  /** A property with several values is printed once for each. */
  all(name: string): string[] {
    return (this.#values.get(name) ?? []).map((line) => line.slice(name.length + 1)).filter((value) => value !== '');
  }

  text(name: string): string {
    return this.all(name)[0] ?? '';
  }

  words(...names: string[]): string[] {
    return names.flatMap((name) => this.all(name).flatMap(splitWords));
  }
}

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t' };

/** systemctl puts a word in double quotes if it contains special characters. */
export function splitWords(text: string): string[] {
  return [...text.matchAll(/"((?:[^"\\]|\\.)*)"|\S+/gu)].map(
    ([whole, quoted]) => quoted?.replace(/\\(.)/gu, (_, sign: string) => ESCAPES[sign] ?? sign) ?? whole,
  );
}

export const kindOfUnit = (name: string): string => name.slice(name.lastIndexOf('.') + 1);
export const stemOf = (name: string): string => name.replace(/(?:@.*)?\.\w+$/u, '');

/** As for systemctl, a name without a suffix means a service. */
export const fullUnitName = (name: string): string =>
  /\.(?:service|socket|timer|path|target)$/u.test(name) ? name : `${name}.service`;

export function parseUnits(output: string): Omit<Unit, 'package'>[] {
  const units = output
    .split('\n\n')
    .map((text) => new Properties(text))
    .filter((unit) => unit.text('LoadState') === 'loaded')
    .map((unit) => ({
      name: unit.text('Id'),
      description: unit.text('Description').slice(0, 200),
      isActive: ['active', 'reloading'].includes(unit.text('ActiveState')),
      hasFailed: unit.text('ActiveState') === 'failed',
      isEnabled: unit.text('UnitFileState') === 'enabled',
      isOneShot: unit.text('Type') === 'oneshot',
      file: unit.text('SourcePath') || unit.text('FragmentPath'),
      user: unit.text('User').replace(/^(?:root|0)$/u, ''),
      triggers: unit.words('Triggers').sort(),
      wants: unit.words('Requires', 'Wants', 'BindsTo'),
      boundTo: unit.words('BindsTo', 'PartOf'),
      after: unit.words('After'),
    }));
  // An alias is listed under the name of its unit.
  return [...new Map(units.map((unit) => [unit.name, unit])).values()].sort((a, b) => compareCodeUnits(a.name, b.name));
}

type UnitList = { version: string; units: Unit[] } | null;

/** The listing takes seconds on a busy host, and one scan has several readers that need it. */
const LISTED = new WeakMap<ProductionHost, Promise<UnitList>>();

/** Returns null if the host does not run systemd. The host is asked once for each login. */
export function listUnits(host: ProductionHost): Promise<UnitList> {
  const listed = LISTED.get(host) ?? askUnits(host);
  LISTED.set(host, listed);
  return listed;
}

async function askUnits(host: ProductionHost): Promise<UnitList> {
  const [about, listed] = await Promise.all([host.ask('systemd'), host.ask('units')]);
  const version = /^systemd (\d+)/u.exec(about.stdout.toString())?.[1];
  if (version === undefined) return null;
  const units = parseUnits(listed.stdout.toString());
  if (units.length === 0)
    throw new EngineError(
      'refused',
      `The units on ${host.address} could not be listed (${lastWords(listed.stderr)}).`,
      {
        hint: ROOT_HINT,
      },
    );
  const packages = await findPackages(
    host,
    units.map(({ file }) => file),
  );
  return { version, units: units.map((unit) => ({ ...unit, package: packages.get(unit.file) ?? null })) };
}

/** At each start, systemd gives a unit with `DynamicUser` any free id in this range. */
export function isDynamicId(id: number): boolean {
  return id >= 61_184 && id <= 65_519;
}
