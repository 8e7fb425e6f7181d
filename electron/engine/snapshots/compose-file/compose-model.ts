/** Parses a Compose project: its overrides, includes and extended services. The caller decides where files come from. */
import type { posix } from 'node:path';
import { entriesAt, listAt, parseDocuments, textAt, valueAt } from '../../base/files/foreign-yaml.ts';

/** A YAML fragment and the file it came from. */
export interface ComposePart {
  file: string;
  value: unknown;
  /** Where its relative paths start. Defaults to the file's folder. */
  folder?: string | undefined;
}

export interface ComposeMount {
  /** A volume name, a resolved path, or empty for an anonymous volume. */
  source: string;
  isNamed: boolean;
  isReadOnly: boolean;
  /** The source before variables were expanded, and the folder that it is relative to. */
  written: { text: string; folder: string };
}

export interface ComposeReader {
  paths: Pick<typeof posix, 'dirname' | 'resolve'>;
  expand(text: string): string;
  /** What `~` stands for, if that is known. */
  home?: string | undefined;
  /** Returns the text of an included or extended file, or null. */
  read(file: string): string | null;
  /** Called for each file of the project, possibly more than once. */
  onFile?(file: string): void;
  /** @param file Null for a remote file. */
  onUnread?(from: string, file: string | null): void;
}

const MAX_EXTENDS = 8;

export class ComposeModel {
  /** Included files come before the file that includes them. */
  readonly files: ComposePart[] = [];
  /** The parts of each service. A later part overrides an earlier one. */
  readonly services = new Map<string, ComposePart[]>();
  /** The variable files of included projects. Those that are not written out are optional. */
  readonly includedEnvFiles = new Map<string, { isOptional: boolean }>();
  readonly #reader: ComposeReader;

  constructor(files: readonly ComposePart[], reader: ComposeReader) {
    this.#reader = reader;
    for (const file of files) this.#collect(file, new Set());
  }

  #collect(part: ComposePart, seen: Set<string>): void {
    const { file, value } = part;
    if (seen.has(file)) return;
    seen.add(file);
    for (const include of listAt(value, 'include')) {
      const written = textAt(include, 'project_directory');
      let folder = written === undefined ? undefined : this.path(part, written);
      for (const path of listAt(valueAt(include, 'path') ?? include)) {
        const included = this.#open(part, textAt(path) ?? '');
        folder ??= this.#folderOf(included);
        this.#collect({ ...included, folder }, seen);
      }
      const envFiles = listAt(include, 'env_file').map((one) => this.path(part, textAt(one) ?? ''));
      for (const path of envFiles) this.includedEnvFiles.set(path, { isOptional: false });
      if (envFiles.length === 0 && folder !== undefined)
        this.includedEnvFiles.set(this.#reader.paths.resolve(folder, '.env'), { isOptional: true });
    }
    this.files.push(part);
    this.#reader.onFile?.(file);
    for (const [name] of entriesAt(value, 'services'))
      this.services.set(name, [...(this.services.get(name) ?? []), ...this.#extended(part, name, 0)]);
  }

  #extended(document: ComposePart, name: string, depth: number): ComposePart[] {
    const own = { ...document, value: valueAt(document.value, 'services', name) };
    const parent = textAt(own.value, 'extends', 'service') ?? textAt(own.value, 'extends');
    if (parent === undefined || depth === MAX_EXTENDS) return [own];
    const other = textAt(own.value, 'extends', 'file');
    return [...this.#extended(other === undefined ? document : this.#open(own, other), parent, depth + 1), own];
  }

  #open(from: ComposePart, written: string): ComposePart {
    const isRemote = /:\/\/|@/u.test(written);
    const file = isRemote ? from.file : this.path(from, written);
    const [value = null] = isRemote ? [] : parseDocuments(this.#reader.read(file) ?? '').documents;
    if (value === null) this.#reader.onUnread?.(from.file, isRemote ? null : file);
    this.#reader.onFile?.(file);
    return { file, value };
  }

  #folderOf({ file, folder }: Omit<ComposePart, 'value'>): string {
    return folder ?? this.#reader.paths.dirname(file);
  }

  expand(text: string): string {
    return this.#reader.expand(text);
  }

  /** Returns the expanded text of a field in the last part that has it. */
  last(parts: readonly ComposePart[], ...path: string[]): string | undefined {
    const text = lastText(parts, ...path);
    return text === undefined ? undefined : this.expand(text);
  }

  path(from: Omit<ComposePart, 'value'>, written: string): string {
    return this.#resolve(this.#folderOf(from), this.expand(written));
  }

  /** An unknown home or variable refers to the server's environment, so it is not resolved. */
  #resolve(folder: string, expanded: string): string {
    const path = expanded.replace(/^~(?=\/|$)/u, (tilde) => this.#reader.home ?? tilde);
    return /^(?:[~$]|[A-Z]:)/u.test(path) ? path : this.#reader.paths.resolve(folder, path);
  }

  envFilesOf(parts: readonly ComposePart[]): { path: string; isOptional: boolean; isRaw: boolean }[] {
    return parts.flatMap((part) =>
      listAt(part.value, 'env_file').map((one) => ({
        path: this.path(part, textAt(one, 'path') ?? textAt(one) ?? ''),
        isOptional: textAt(one, 'required') === 'false',
        isRaw: textAt(one, 'format') === 'raw',
      })),
    );
  }

  /** Mounts are keyed by target, because an override replaces the mount with the same target. */
  mountsOf(parts: readonly ComposePart[]): Map<string, ComposeMount> {
    return new Map(parts.flatMap((part) => listAt(part.value, 'volumes').flatMap((one) => this.#mount(part, one))));
  }

  #mount(part: ComposePart, mount: unknown): [string, ComposeMount][] {
    const describe = (source: string, text: string, isReadOnly: boolean, isBind = false): ComposeMount => {
      const isNamed = !isBind && /^\w[\w.-]*$/u.test(source);
      const folder = this.#folderOf(part);
      const path = isNamed || source === '' ? source : this.#resolve(folder, source);
      return { source: path, isNamed, isReadOnly, written: { text, folder } };
    };
    if (typeof mount !== 'string') {
      const type = textAt(mount, 'type');
      const text = textAt(mount, 'source') ?? '';
      const described = describe(this.expand(text), text, textAt(mount, 'read_only') === 'true', type === 'bind');
      return type === 'tmpfs' || type === 'image' ? [] : [[this.expand(textAt(mount, 'target') ?? ''), described]];
    }
    const [first = '', second, mode = ''] = this.expand(mount).split(/(?<!^[A-Z]):/u);
    const source = second === undefined ? '' : first;
    return [[second ?? first, describe(source, splitAtColons(mount)[0] ?? '', /\bro\b/u.test(mode))]];
  }

  /** Returns the name that the engine uses for an entry under `volumes` or `networks`. */
  resourceOf(section: 'volumes' | 'networks', key: string, project: string): { name: string; isExternal: boolean } {
    const field = (...path: string[]): string | undefined => this.last(this.files, section, key, ...path);
    const isExternal = field('external') === 'true' || field('external', 'name') !== undefined;
    return { name: field('name') ?? field('external', 'name') ?? (isExternal ? key : `${project}_${key}`), isExternal };
  }

  /** Returns the driver or the file system type of a volume that is not stored in a folder of the host. */
  remoteOf(volume: string): string | undefined {
    const field = (...path: string[]): string => this.last(this.files, 'volumes', volume, ...path) ?? '';
    if (!['', 'local'].includes(field('driver'))) return field('driver');
    const type = field('driver_opts', 'type');
    return ['', 'tmpfs'].includes(type) || this.deviceOf(volume) !== undefined ? undefined : type;
  }

  /** Returns the folder that a volume is bound to, if it is. */
  deviceOf(volume: string): string | undefined {
    const option = (name: string): string | undefined => lastText(this.files, 'volumes', volume, 'driver_opts', name);
    const [main] = this.files.slice(-1);
    const device = option('o')?.includes('bind') === true ? option('device') : undefined;
    return device === undefined || main === undefined ? undefined : this.path(main, device);
  }
}

export function lastText(parts: readonly ComposePart[], ...path: string[]): string | undefined {
  return parts.flatMap(({ value }) => textAt(value, ...path) ?? []).at(-1);
}

/** Returns a field that an override replaces entirely, such as `command`. */
export function lastList(parts: readonly ComposePart[], field: string): string[] {
  const part = parts.findLast(({ value }) => valueAt(value, field) !== undefined);
  return listAt(part?.value, field).flatMap((word) => textAt(word) ?? []);
}

/** Returns `command` or `entrypoint` as arguments, with their variables unexpanded. Null if the image's applies. */
export function argumentsOf(parts: readonly ComposePart[], field: string): string[] | null {
  const written = parts.map(({ value }) => valueAt(value, field)).findLast((one) => one !== undefined) ?? null;
  if (written === null) return null;
  return typeof written === 'string' ? splitWords(written) : lastList(parts, field);
}

/** Returns the services that this one depends on, and the condition that it waits for. */
export function dependenciesOf(parts: readonly ComposePart[]): { name: string; condition: string }[] {
  return parts
    .flatMap(({ value }) => listAt(value, 'depends_on'))
    .flatMap((one): [string, unknown][] => (typeof one === 'string' ? [[one, null]] : entriesAt(one)))
    .map(([name, options]) => ({ name, condition: textAt(options, 'condition') ?? 'service_started' }));
}

export interface ComposeSetting {
  file: string;
  text: string;
  /** It has no value, so `text` stands for the variable of the same name. */
  isInherited: boolean;
  /** False if only the start of the name is valid. The rest is dropped, because it may be a secret. */
  isValid: boolean;
}

/** Reads `environment` or `labels`, as a list or a mapping. */
export function settingsOf(parts: readonly ComposePart[], field: string): Map<string, ComposeSetting> {
  return new Map(
    parts.flatMap(({ file, value }) =>
      listAt(value, field).flatMap((line) => {
        const [, name, sign = '=', rest] = /^([\w.-]+)(?:(\s*[=:])(.*))?$/su.exec(textAt(line) ?? '') ?? [];
        const entries: [string, unknown][] = name === undefined ? entriesAt(line) : [[name, rest]];
        return entries.map(([written, given]): [string, ComposeSetting] => {
          const key = written.replace(/[^\w.-].*/su, '');
          const text = textAt(given);
          const isValid = key !== '' && key === written && sign === '=';
          return [key, { file, text: text ?? `\${${key}}`, isInherited: text === undefined, isValid }];
        });
      }),
    ),
  );
}

/**
 * Returns each port. `published` is empty if the engine chooses it.
 * @param expand Is applied first, because a variable may hold both an address and a port.
 */
export function portsOf(
  parts: readonly ComposePart[],
  expand = (text: string): string => text,
): { address: string; published: string; target: string; protocol: string }[] {
  return parts
    .flatMap(({ value }) => listAt(value, 'ports'))
    .map((port) => {
      const field = (...path: string[]): string => expand(textAt(port, ...path) ?? '');
      const [short = '', protocol = field('protocol') || 'tcp'] = field().split(/\/(?=\w+$)/u);
      const long = [field('target'), field('published'), field('host_ip')];
      const [target = '', published = '', ...address] = short === '' ? long : splitAtColons(short).toReversed();
      return { address: address.toReversed().join(':').replace(/[[\]]/gu, ''), published, target, protocol };
    });
}

/** A colon in `${NAME:-default}` does not separate fields. */
function splitAtColons(text: string): string[] {
  const fields = [''];
  for (const run of text.match(/[^{}]*[{}]|[^{}]+/gu) ?? [])
    for (const [index, part] of (run.endsWith('}') ? [run] : run.split(':')).entries())
      fields.push(index === 0 ? `${fields.pop() ?? ''}${part}` : part);
  return fields;
}

function splitWords(line: string): string[] {
  return (line.match(/(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.|[^\s"'\\])+/gsu) ?? []).map((word) =>
    word.replace(
      /"((?:\\.|[^"\\])*)"|'([^']*)'|\\(.)/gsu,
      (_whole, double?: string, single?: string, escaped?: string) =>
        double?.replace(/\\(["\\])/gu, '$1') ?? single ?? escaped ?? '',
    ),
  );
}
