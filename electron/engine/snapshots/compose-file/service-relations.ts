/** What the files of a Compose project say about how its services use each other. */
import {
  argumentsOf,
  type ComposeModel,
  dependenciesOf,
  lastList,
  lastText,
  portsOf,
  settingsOf,
} from './compose-model.ts';

const INITIALISER_WORDS = [
  /^(?:db)?init(?:db|iali[sz]er?)?$/u,
  /^(?:migrat(?:e|or|ions?)|seed(?:er)?|setup|bootstrap|configurator|prepare)$/u,
  /^(?:permissions?|chown|create(?:buckets?)?)$/u,
];
const WORKER_NAME = /(?:worker|consumer|scheduler|cron)s?$/u;
/** In a name or a command, these suggest that the service deletes data, loads other data, or sends data elsewhere. */
const UNSAFE_WORDS = [
  /^(?:reset|fresh|refresh|drop(?:db)?|truncate|flush(?:all|db)?|wipe|purge|clean|delete|rm)$/u,
  /^(?:down(?:grade)?|rollback|undo|revert)$/u,
  /^(?:seed(?:s|er)?|fixtures?|demo|samples?|load(?:data)?|[a-z]*(?:import|restore))$/u,
  /^(?:backups?|[a-z]*dump(?:all)?|snapshot)$/u,
];
/** Comments, messages and the paths that a script creates say nothing about what it does to data. */
const HARMLESS_TEXT = /(?<=\s)#.*|\b(?:echo|mkdir|chown|chmod) [^\n;&|]*(?=$|[\n;&])/gu;

const allDependencies = (model: ComposeModel) => dependenciesOf([...model.services.values()].flat());

/** Returns true for a service that every `compose up` runs, whose name says that it prepares something, and that may exit. */
function isNamedInitialiser(model: ComposeModel, service: string): boolean {
  const parts = model.services.get(service) ?? [];
  const isRestarted = /always|unless-stopped/u.test(lastText(parts, 'restart') ?? '');
  // A service in a profile is run on demand, and may load sample data over the real data.
  if (isRestarted || lastList(parts, 'profiles').length > 0 || portsOf(parts).length > 0) return false;
  if (WORKER_NAME.test(service)) return false;
  return service.split(/[_.-]/u).some((word) => INITIALISER_WORDS.some((pattern) => pattern.test(word)));
}

export function isInitialiser(model: ComposeModel, service: string): boolean {
  const awaited = allDependencies(model).filter(({ condition }) => condition === 'service_completed_successfully');
  return awaited.some(({ name }) => name === service) || isNamedInitialiser(model, service);
}

function looksUnsafe(model: ComposeModel, service: string): boolean {
  const parts = model.services.get(service) ?? [];
  const command = ['entrypoint', 'command'].flatMap((field) => argumentsOf(parts, field) ?? []);
  const text = `${service}\n${command.join(' ')}`.toLowerCase().replace(HARMLESS_TEXT, '');
  return text.split(/[^a-z]+/u).some((word) => UNSAFE_WORDS.some((pattern) => pattern.test(word)));
}

/**
 * Returns the initialisers to run on restored data. One that looks unsafe only runs if a started service waits for it.
 * @param knownSafe The services that an application file names as initialisers.
 */
export function selectInitialisers(
  model: ComposeModel,
  started: readonly string[],
  knownSafe: readonly string[],
): string[] {
  const isSafe = (name: string): boolean => knownSafe.includes(name) || !looksUnsafe(model, name);
  const awaitedBy = (service: string): string[] =>
    dependenciesOf(model.services.get(service) ?? [])
      .filter(({ condition }) => condition === 'service_completed_successfully')
      .map(({ name }) => name);
  const named = [...model.services.keys()].filter((name) => isNamedInitialiser(model, name));
  const selected = new Set([...started.flatMap(awaitedBy), ...named.filter(isSafe)]);
  // The loop also visits the services that it adds, because an initialiser may wait for another.
  for (const service of selected) {
    for (const name of awaitedBy(service).filter(isSafe)) selected.add(name);
  }
  return [...selected];
}

/** Returns true if a service exposes a port or has a proxy route, or if another one depends on it or has its address. */
export function isContacted(model: ComposeModel, service: string): boolean {
  const parts = model.services.get(service) ?? [];
  const settings = [...settingsOf(parts, 'labels').keys(), ...settingsOf(parts, 'environment').keys()];
  const hasRoute = settings.some((name) => /^(?:traefik\.(?:http|tcp)\.|caddy|VIRTUAL_HOST$)/u.test(name));
  if (hasRoute || lastList(parts, 'expose').length > 0) return true;
  if (allDependencies(model).some(({ name }) => name === service)) return true;
  const others = [...model.services.values()].filter((other) => other !== parts);
  if (others.some((other) => lastText(other, 'network_mode') === `service:${service}`)) return true;
  const variables = others.flatMap((other) => [...settingsOf(other, 'environment').values()]);
  return variables.some(({ text }) => hostIn(text) === service);
}

const hostIn = (address: string): string | undefined => /^(?:\$\{\w+:?-)?(?:\w+:\/\/)?([\w.-]+)/u.exec(address)?.[1];
