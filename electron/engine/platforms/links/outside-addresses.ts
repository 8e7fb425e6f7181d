/** Completes a reading with the stores and other addresses outside its server or cluster. No side effects. */

import { posix } from 'node:path';
import { type HostNeed, isStore, NO_LINKS, proxiedUrlsOf } from '../../../contract/links.ts';
import { declaredImageOf, type Workload } from '../../../contract/snapshot.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { modelOf, runtimeFacts } from '../../runbooks/system-file/platforms/models.ts';
import { isBackupJob } from '../../snapshots/inventory/jobs.ts';
import { statedAddresses } from '../../snapshots/sources/site/host-names.ts';
import { describeCertificates, findSiteHints } from '../../snapshots/sources/site/site-address.ts';
import type { Reading } from '../../snapshots/store/source.ts';
import { listSeenFiles } from './connection-settings.ts';
import { settingsInFile, withoutComments } from './file-settings.ts';
import { mergeNeeds } from './merge-needs.ts';
import { kindOfPort, listNamedAddresses, needOfHost, OF_BACKUPS, type Settings, toKey } from './named-addresses.ts';
import { type Address, isLocal } from './server-map.ts';

/** What a platform knows beyond the reading. */
export interface Surroundings {
  /** By default, a name without a domain is taken for a neighbour's. */
  isInside?: (address: Address) => boolean;
  /** Returns the host that a name of the platform stands for. */
  aliasOf?: (host: string) => string | undefined;
  filesOf?: (workload: Workload) => [path: string, text: string][];
  peersOf?: (workload: Workload) => Address[];
}

const CONFIG_FILE =
  /\.(?:env|ini|conf|cfg|config|toml|ya?ml|json|properties)$|^\.env\.|^[^.]+$|(?:conf|settings|database|storage|gitlab)[\w.-]*\.(?:php|py|rb|js|exs|xml)$/iu;
const NOT_CONFIG =
  /\/(?:node_modules|vendor|tests?|docs?|locales?|\.git\w*)\/|\/(?:package|composer|licen[cs]e|readme|acme)[^/]*$|[/.](?:test(?:ing)?|dev(?:elopment)?)(?:\.\w+)?$/iu;
const COPY_COMMAND =
  /\b(?:rclone|rsync|s3cmd|s3 (?:cp|sync)|mc (?:cp|mirror)|\w*dump(?:all)?|backup|restic|borg|velero)\b/u;
/** A whole server also stores the settings of its package manager, its jobs and its users. */
const OF_NO_SERVICE = /^\/(?:etc\/(?:apt|cron[.\w]*|ssh)|home|root|var\/spool)(?:\/|$)/u;
/** HAProxy has a name before the address, and nginx does not. */
const PROXY_BACKEND = /^[ \t]*server[ \t]+(?:[\w.-]{1,60}[ \t]+)?([\w.-]{1,253}:\d{2,5})\b/gmu;
const MAX_ADDRESSES = 30;
const MAX_STORES = 50;

export const hasDomain = (host: string): boolean => /[.:]/u.test(host);

/** A word that is not an option's value has only its position as a name. */
function settingsInCommand(command: readonly string[]): Settings {
  return new Map(
    command.map((word, index) => {
      const [, name, value = word] = /^-{0,2}([\w.-]+)=(.*)$/su.exec(word) ?? [];
      return [name ?? /^--([\w.-]+)$/u.exec(command[index - 1] ?? '')?.[1] ?? String(index), value];
    }),
  );
}

function settingsInConfig(path: string, content: string): Settings {
  const code = withoutComments(content).replace(/^[ \t]*\/\*[^]*?(?:\*\/|(?![^]))|<!--[^]*?(?:-->|(?![^]))/gmu, '');
  const text = (attempt(() => JSON.stringify(JSON.parse(code), null, 1)) ?? code)
    .replace(/^[ \t]*define\( ?(['"]\w+['"]) ?,/gmu, '$1 =')
    .replace(/^[ \t]*\$(?:\w+->)?(?=\w+ ?=)/gmu, '');
  // A directive or an item of a list has no "=" or ":" after a name.
  const others = [...text.matchAll(/^[ \t]*(?:([\w-]{1,60})[ \t]+|<(\w{1,60})>)?["']?([a-z][\w+:]{1,30}:\/\/\S+)/gmu)];
  const backends = [...text.matchAll(PROXY_BACKEND)];
  return new Map([
    ...settingsInFile(path, text),
    ...backends.map(([, address = ''], index) => [`${index}_backend_server`, address] as const),
    ...others.map(([, word, tag, url = ''], index) => [`${index}_${word ?? tag ?? ''}`, url] as const),
  ]);
}

function filesOnServer(reading: Reading, workload: Workload): [string, string][] {
  const { deployment, textsInData = [] } = reading;
  const own = deployment.data.filter(({ workloads }) => workloads.includes(workload.name));
  const inData = textsInData.filter(({ inData: item }) => own.some(({ id }) => id === item));
  const { hasContainers, isWholeServer } = modelOf(deployment);
  const stored = listSeenFiles(reading, workload, hasContainers).filter(
    ({ path }) => !isWholeServer || !OF_NO_SERVICE.test(path),
  );
  return [...stored, ...inData].map(({ path, text }) => [path, text]);
}

function findInSettings(reading: Reading, clients: readonly Workload[], { filesOf }: Surroundings): HostNeed[] {
  const { deployment, values } = reading;
  const variablesOf = ({ name }: Workload) => Object.entries(values.workloads[name]?.environment ?? {});
  const ofJobs = new Map(deployment.workloads.filter((one) => makesBackups(reading, one)).flatMap(variablesOf));
  const from = (source: string, settings: Settings): HostNeed[] =>
    listNamedAddresses(settings, ofJobs).map((need) => ({ ...need, settings: [source] }));
  const files = new Map(clients.flatMap((one) => filesOf?.(one) ?? filesOnServer(reading, one)));
  return [
    ...clients.flatMap((workload) => [
      ...listNamedAddresses(new Map(variablesOf(workload)), ofJobs),
      ...from(`the command of ${workload.name}`, settingsInCommand(values.workloads[workload.name]?.command ?? [])),
    ]),
    ...[...files]
      .filter(([path]) => CONFIG_FILE.test(posix.basename(path)) && !NOT_CONFIG.test(path))
      .filter(([path, text]) => !OF_BACKUPS.test(toKey(path)) && !text.startsWith('#!'))
      .flatMap(([path, text]) => from(path, settingsInConfig(path, text))),
  ];
}

function makesBackups({ values }: Reading, workload: Workload): boolean {
  const { name, role } = workload;
  const command = values.workloads[name]?.command.join(' ') ?? '';
  return isBackupJob(posix.basename(name), declaredImageOf(workload)) || (role === 'job' && COPY_COMMAND.test(command));
}

/** A database server's addresses are its replicas and its archive, and those of a server's jobs are copies. */
function isClient(reading: Reading, workload: Workload): boolean {
  const isServerJob = workload.role === 'job' && modelOf(reading.deployment).isWholeServer === true;
  return workload.role !== 'database' && !isServerJob && !makesBackups(reading, workload);
}

function listOwnNames(reading: Reading): string[] {
  const { deployment } = reading;
  const { host } = deployment;
  return [
    ...(host === null ? [] : [host.name.toLowerCase(), host.address.replace(/^.*@/u, ''), ...host.ip_addresses]),
    ...describeCertificates(deployment).flatMap(({ names }) => names),
    ...proxiedUrlsOf(deployment).map(({ url }) => new URL(url).hostname),
    ...(runtimeFacts(deployment).routes ?? []).map(({ name }) => name),
    ...statedAddresses(reading).flatMap(({ url, isCertain }) => (isCertain ? url.hostname : [])),
  ];
}

export function withOutsideAddresses(reading: Reading, surroundings: Surroundings = {}): Reading {
  const { isInside = ({ host }) => !hasDomain(host), aliasOf, peersOf } = surroundings;
  const { deployment } = reading;
  const { links = NO_LINKS, workloads } = deployment;
  const own = listOwnNames(reading);
  const isOutside = (at: Address): boolean =>
    !isLocal(at.host) &&
    !/\.(?:docker|containers)\.internal$|^172\.17\.0\.1$|^::$/u.test(at.host) &&
    !own.includes(at.host) &&
    !isInside(at);
  const clients = workloads.filter((one) => isClient(reading, one));
  const named = findInSettings(reading, clients, surroundings)
    .map((need) => ({ ...need, at: { ...need.at, host: aliasOf?.(need.at.host) ?? need.at.host } }))
    .filter(({ kind, at }) => (kind === 'bucket' && at.host === '') || isOutside(at));
  // Names are not resolved, so a connection to the port of a named host is taken for one to that host.
  const isNamed = ({ host, port }: Address): boolean =>
    named.some(
      ({ kind, at }) =>
        (at.host === host || at.addresses.length === 0) &&
        (at.port === port || (at.port === null && kind === kindOfPort(port))),
    );
  const connected = clients
    .flatMap((one) => peersOf?.(one) ?? [])
    .filter((peer) => isOutside(peer) && !isNamed(peer))
    .map((peer) => needOfHost(kindOfPort(peer.port), peer, []));
  const known = links.needs.flatMap(({ at, settings }) => ('host' in at ? { ...at, settings } : []));
  const found = [...named, ...connected].filter(
    ({ at, settings }) =>
      !known.some(
        (other) =>
          [other.host, ...other.addresses].includes(at.host) &&
          (other.port === at.port || at.port === null || other.settings.some((name) => settings.includes(name))),
      ),
  );
  // The jobs of a host come back paused, and what they copy belongs to other systems.
  const stores = found.filter((need) => isStore(need) && !modelOf(deployment).hasOnlyJobs);
  const sites = findSiteHints(reading).names;
  const others = found.filter(
    ({ at }) =>
      hasDomain(at.host) &&
      !sites.includes(at.host) &&
      !stores.some((one) => one.at.host === at.host && one.at.port === at.port),
  );
  if (stores.length + others.length === 0) return reading;
  const needs = mergeNeeds([...links.needs, ...mergeNeeds(stores).slice(0, MAX_STORES)]);
  const addresses = mergeNeeds(others).slice(0, MAX_ADDRESSES);
  return {
    ...reading,
    deployment: { ...deployment, links: { ...links, needs, ...(others.length > 0 && { addresses }) } },
  };
}
