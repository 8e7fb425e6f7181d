/** Derives the Compose entries for a container's mounts, and for the volumes behind them. */
import { compareCodeUnits } from '../../../../../contract/compare-code-units.ts';
import { listAt, textAt, valueAt } from '../../../../base/files/foreign-yaml.ts';
import { isAnonymousName } from '../../../../runbooks/system-file/targets/anonymous-volumes.ts';
import type { Container, Volume } from '../inspect.ts';
import { type Fields, isUnset, type Settings, withoutUnset } from './settings.ts';

export function deriveMounts(host: Settings, { inspected }: Container): unknown[] {
  host.skip('Binds');
  const requested = listAt(host.take('Mounts'));
  const targetOf = (mount: unknown): string => textAt(mount, 'Destination') ?? '';
  const mounts = listAt(inspected, 'Mounts').toSorted((a, b) => compareCodeUnits(targetOf(a), targetOf(b)));
  // Without a name, a volume cannot be shared again.
  if (!mounts.some((mount) => isAnonymousName(textAt(mount, 'Name') ?? ''))) host.skip('VolumesFrom', 'VolumeDriver');
  return mounts.map((mount) => {
    const request = requested.find((one) => textAt(one, 'Target') === targetOf(mount));
    return deriveMount(mount, host.nest(request));
  });
}

/** @param request What `--mount` asked for. It is empty for `--volume`. */
function deriveMount(mount: unknown, request: Settings): unknown {
  const text = (name: string): string => textAt(mount, name) ?? '';
  const optionsOf = (name: string): Settings => request.nest(request.take(name));
  const type = text('Type');
  const target = text('Destination');
  const isReadOnly = text('RW') === 'false';
  const origin = type === 'image' ? request.text('Source') : text(type === 'volume' ? 'Name' : 'Source');
  const source = type === 'volume' && isAnonymousName(origin) ? '' : origin;
  const modes = text('Mode').split(',');
  request.skip('Type', 'Source', 'Target', 'ReadOnly', 'Consistency');
  optionsOf('BindOptions').skip('Propagation', 'CreateMountpoint');
  const ofVolume = optionsOf('VolumeOptions');
  ofVolume.skip('Labels', ...(source === '' ? [] : ['DriverConfig']));
  const bind = withoutUnset({
    selinux: modes.find((mode) => /^z$/iu.test(mode)),
    propagation: text('Propagation').replace(/^rprivate$/u, ''),
  });
  const special = withoutUnset({
    volume: withoutUnset({
      nocopy: modes.includes('nocopy'),
      ...ofVolume.copy({ nocopy: 'NoCopy', subpath: 'Subpath' }),
    }),
    tmpfs: optionsOf('TmpfsOptions').copy({ size: 'SizeBytes', mode: 'Mode' }),
    image: optionsOf('ImageOptions').copy({ subpath: 'Subpath' }),
  });
  // Only the short form creates a missing folder in every version of Compose.
  if (type === 'bind' && !`${source}${target}`.includes(':'))
    return `${source}:${target}:${[isReadOnly ? 'ro' : 'rw', ...Object.values(bind)].join(',')}`;
  return withoutUnset({ type, source, target, read_only: isReadOnly, bind: type === 'bind' && bind, ...special });
}

/** A plain volume is external, so that Compose never deletes what another container may use. */
export function deriveVolumes(containers: readonly Container[], volumes: readonly Volume[]): Fields {
  const mounts = containers.flatMap(({ Mounts }) => Mounts ?? []);
  const named = mounts.filter(({ Type, Name }) => Type === 'volume' && !isAnonymousName(Name));
  const entries = named.map(({ Name: name }) => {
    const { inspected } = volumes.find(({ Name }) => Name === name) ?? {};
    const driver = textAt(inspected, 'Driver')?.replace(/^local$/u, '');
    const fields = withoutUnset({ driver, driver_opts: valueAt(inspected, 'Options') });
    return [name, isUnset(fields) ? { name, external: true } : { name, ...fields }] as const;
  });
  return Object.fromEntries(entries);
}
