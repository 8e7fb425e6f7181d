/** What the files of a Compose project say about how its services use each other. */
import { type ComposeModel, dependenciesOf, lastList, lastText, portsOf, settingsOf } from './compose-model.ts';

const INITIALISER_WORDS = [
  /^(?:db)?init(?:db|iali[sz]er?)?$/u,
  /^(?:migrat(?:e|or|ions?)|seed(?:er)?|setup|bootstrap|configurator|prepare)$/u,
  /^(?:permissions?|chown|create(?:buckets?)?)$/u,
];

const allDependencies = (model: ComposeModel) => dependenciesOf([...model.services.values()].flat());

/** Returns true for a service that every `compose up` runs, whose name says that it prepares something, and that may exit. */
export function isNamedInitialiser(model: ComposeModel, service: string): boolean {
  const parts = model.services.get(service) ?? [];
  const isRestarted = /always|unless-stopped/u.test(lastText(parts, 'restart') ?? '');
  // A service in a profile is run on demand, and may load sample data over the real data.
  if (isRestarted || lastList(parts, 'profiles').length > 0 || portsOf(parts).length > 0) return false;
  return service.split(/[_.-]/u).some((word) => INITIALISER_WORDS.some((pattern) => pattern.test(word)));
}

export function isInitialiser(model: ComposeModel, service: string): boolean {
  const awaited = allDependencies(model).filter(({ condition }) => condition === 'service_completed_successfully');
  return awaited.some(({ name }) => name === service) || isNamedInitialiser(model, service);
}

/** Returns true if a service exposes a port or has a proxy route, or if another one depends on it or has its address. */
export function isContacted(model: ComposeModel, service: string): boolean {
  const parts = model.services.get(service) ?? [];
  const settings = [...settingsOf(parts, 'labels').keys(), ...settingsOf(parts, 'environment').keys()];
  const hasRoute = settings.some((name) => /^(?:traefik\.(?:http|tcp)\.|caddy|VIRTUAL_HOST$)/u.test(name));
  if (hasRoute || lastList(parts, 'expose').length > 0) return true;
  if (allDependencies(model).some(({ name }) => name === service)) return true;
  const others = [...model.services.values()].filter((other) => other !== parts);
  const variables = others.flatMap((other) => [...settingsOf(other, 'environment').values()]);
  return variables.some(({ text }) => hostIn(text) === service);
}

const hostIn = (address: string): string | undefined => /^(?:\$\{\w+:?-)?(?:\w+:\/\/)?([\w.-]+)/u.exec(address)?.[1];
