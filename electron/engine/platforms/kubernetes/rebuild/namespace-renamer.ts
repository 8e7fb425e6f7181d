/** Makes references follow the namespaces that a rebuild or a rehearsal has renamed. */
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { entriesAt, listAt } from '../../../base/files/foreign-yaml.ts';
import { isRecord } from '../../../base/files/plain-data.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { runtimeFacts } from '../../../runbooks/system-file/platforms/models.ts';
import { namespaceOf } from './cluster.ts';
import { renamedNamespaces } from './neighbours.ts';
import { type Fields, fieldsAt } from './objects.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';

export const NAME_LABEL = 'kubernetes.io/metadata.name';
/** Their keys are the user's own words. */
const FREE_FIELDS = /^(?:metadata|data|stringData|selector|labels)$/u;
const LONG_NAME = /(?<=[\w})]\.)[\w-]+(?=\.svc\b)/gu;
const SHORT_NAME = /(?<![\w-])[\w-]+\.[\w-]+(?![\w.-])/gu;
const TRAEFIK_NAME = /(?<![\w.-])[\w.-]+@kubernetescrd/gu;

export const traefikName = (namespace: string, name: string): string => `${namespace}-${name}@kubernetescrd`;

export class NamespaceRenamer {
  readonly #namespaces: ReadonlyMap<string, string>;
  /** Ordinary text can look like these forms, so they are only replaced if they name a stored object. */
  readonly #references = new Map<string, string>();

  constructor(context: RebuildContext) {
    const { store } = context;
    const own = context.snapshot();
    this.#namespaces = renamedNamespaces(context);
    const hasOthers = [...this.#namespaces.keys()].some((old) => old !== namespaceOf(own).namespace);
    const others = (hasOthers ? store.systems() : []).flatMap((system) => attempt(() => store.latest(system)) ?? []);
    for (const snapshot of [own, ...others])
      for (const [old, now] of this.#namespaces)
        if ([old, now].includes(runtimeFacts(snapshot).cluster?.namespace ?? '')) this.#learn(snapshot, old, now);
  }

  #learn(snapshot: Snapshot, old: string, now: string): void {
    for (const { kind, name } of namespaceOf(snapshot).objects) {
      this.#references.set(`${old}/${name}`, `${now}/${name}`);
      this.#references.set(traefikName(old, name), traefikName(now, name));
      if (kind === 'Service') this.#references.set(`${name}.${old}`, `${name}.${now}`);
    }
    // An operator creates the Services of its database, so they are not among the objects.
    for (const { placement, hosts = [] } of snapshot.database_servers)
      if (placement === 'operator') for (const host of hosts) this.#references.set(`${host}.${old}`, `${host}.${now}`);
  }

  readonly #namespace = (name: string): string => this.#namespaces.get(name) ?? name;
  readonly #reference = (text: string): string => this.#references.get(text) ?? text;

  /** Renames DNS names, Traefik's names, and flags such as --publish-service=NAMESPACE/NAME. */
  inText(text: string): string {
    if (this.#namespaces.size === 0) return text;
    return text
      .replace(LONG_NAME, this.#namespace)
      .replace(SHORT_NAME, this.#reference)
      .replace(TRAEFIK_NAME, this.#reference)
      .replace(/^(--[\w.-]+=)([\w.,/-]+)$/u, (_, flag: string, value: string) => {
        const rename = /namespaces?=$/iu.test(flag) ? this.#namespace : this.#reference;
        return `${flag}${value.split(',').map(rename).join(',')}`;
      });
  }

  /** Changes the annotations, the references to objects and the namespace selectors in place. */
  inObject(object: Fields): void {
    if (this.#namespaces.size === 0) return;
    for (const [key, value] of entriesAt(object, 'metadata', 'annotations'))
      fieldsAt(object, 'metadata', 'annotations')[key] = this.#reference(this.inText(String(value)));
    this.#inFields(object);
  }

  #inFields(fields: Fields): void {
    for (const [key, value] of Object.entries(fields)) {
      const isNamespace = key === NAME_LABEL || (key === 'namespace' && 'name' in fields);
      if (isNamespace && typeof value === 'string') fields[key] = this.#namespace(value);
      else if (key === 'values' && fields['key'] === NAME_LABEL)
        fields[key] = listAt(value).map(String).map(this.#namespace);
      else if (!FREE_FIELDS.test(key)) for (const inner of listAt(value).filter(isRecord)) this.#inFields(inner);
    }
  }
}
