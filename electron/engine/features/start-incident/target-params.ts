/** Turns the one new address of a site into the parameters of a system's live run. */
import { EngineError } from '../../../contract/errors.ts';
import { parseHostAddress } from '../../../contract/host-address.ts';
import { isRebuild } from '../../../contract/step.ts';
import type { Target } from '../../../contract/system.ts';
import { systemName } from '../../../contract/wording.ts';
import { soleValueIn } from '../../recovery/point-selection/restore-point-params.ts';
import { withExposedParams } from '../../recovery/prepare/open-values.ts';
import { paramsOfAddress } from '../../runbooks/system-file/rebuild/host-params.ts';
import { hostOfSite, siteOfHost } from '../../runbooks/system-file/site-of.ts';
import { defaultsOf, fillValues } from '../../runbooks/system-file/health-check-address.ts';
import { databaseOf } from '../../databases/registry.ts';
import type { SelectedSystem } from './select-systems.ts';

type Entries = [name: string, value: string][];

interface Move {
  site: string;
  to: NonNullable<ReturnType<typeof parseHostAddress>>;
  fill(text: string | number | undefined): string;
}

/**
 * The health check of a data restore follows its host when the parameters are resolved.
 * @throws EngineError `usage` if the address is invalid, or the system file does not let a run use it.
 */
export function paramsOfTarget({ system, runbook, site, target }: SelectedSystem): Record<string, string> {
  if (target === null) return {};
  const exposed = withExposedParams(runbook);
  if (isRebuild(runbook)) return paramsOfAddress(exposed, /^\w+:\/\//u.test(target) ? target : `ssh://${target}`);
  const to = parseHostAddress(target);
  if (to === null)
    throw new EngineError('usage', `${JSON.stringify(target)} is not a valid target address.`, {
      hint: `${runbook.front.id} only restores data, onto a prepared server. Use USER@HOST or USER@HOST:PORT.`,
    });
  const defaults = defaultsOf(exposed.front);
  const move: Move = { site: site ?? '', to, fill: (text = '') => fillValues(String(text), defaults) };
  const entries = Object.entries(exposed.system?.definition.places ?? {}).flatMap(([name, place]) =>
    movePlace(name, place, move),
  );
  if (entries.length > 0) return Object.fromEntries(entries);
  throw new EngineError('usage', `${systemName(system)} has no host that ${target} could replace.`, {
    hint: 'Restore it in place, and set its parameters instead.',
  });
}

function movePlace(name: string, place: Target, move: Move): Entries {
  if (place === 'laptop') return [];
  const { site, to, fill } = move;
  if ('ssh' in place) return siteOfHost(fill(place.ssh), fill(place.port)) === site ? moveLogin(name, place, move) : [];
  const isOldHost = (host: string): boolean => siteOfHost(host) === hostOfSite(site);
  const database = databaseOf(place);
  if (database?.by === 'url') {
    const url = URL.parse(fill(database.address));
    if (url === null || !isOldHost(url.hostname)) return [];
    url.hostname = to.host.includes(':') ? `[${to.host}]` : to.host;
    return [[paramOf(name, 'address', database.address), url.href]];
  }
  return 'host' in place && isOldHost(fill(place.host)) ? [[paramOf(name, 'host', place.host), to.host]] : [];
}

function moveLogin(name: string, { ssh, port }: Extract<Target, { ssh: string }>, { to, fill }: Move): Entries {
  const host = ssh.slice(ssh.lastIndexOf('@') + 1);
  const oldUser = /^(.*)@/u.exec(fill(ssh))?.[1];
  // A parameter of the system's own can hold the user as well.
  const holdsUser = fill(host).includes('@');
  if (!holdsUser && to.user !== undefined && to.user !== oldUser)
    throw new EngineError('usage', `A data restore cannot change the SSH user of target ${name}.`, {
      hint: `Enter the address ${oldUser === undefined ? 'without a user' : `with the user ${oldUser}`}, or change the user in the system file.`,
    });
  const login: Entries = [[paramOf(name, 'host', host), `${holdsUser ? `${to.user ?? oldUser}@` : ''}${to.host}`]];
  const newPort = to.port || '22';
  return newPort === (fill(port) || '22') ? login : [...login, [paramOf(name, 'port', port), newPort]];
}

function paramOf(place: string, field: string, text: string | number | undefined): string {
  const name = soleValueIn(String(text ?? ''));
  if (name !== undefined) return name;
  throw new EngineError('usage', `A run cannot change the ${field} of target ${place}.`, {
    hint: `Set the new ${field} in the system file, under places.${place}.`,
  });
}
