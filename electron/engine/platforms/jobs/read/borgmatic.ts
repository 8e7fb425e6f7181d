/** Translates borgmatic's configuration, sectioned (before 1.8) or flat, into the variables that it passes to Borg. */
import { posix } from 'node:path';
import { entriesAt, listAt, parseDocuments, textAt } from '../../../base/files/foreign-yaml.ts';
import { isRecord } from '../../../base/files/plain-data.ts';
import { CONTENT_OF, expandWord, UNKNOWN } from './expand-word.ts';
import type { JobShell } from './job-shell.ts';

const VARIABLES = {
  encryption_passphrase: 'BORG_PASSPHRASE',
  encryption_passcommand: 'BORG_PASSCOMMAND',
  ssh_command: 'BORG_RSH',
  remote_path: 'BORG_REMOTE_PATH',
  borg_base_directory: 'BORG_BASE_DIR',
  borg_config_directory: 'BORG_CONFIG_DIR',
  borg_keys_directory: 'BORG_KEYS_DIR',
  borg_key_file: 'BORG_KEY_FILE',
};
const INCLUDE = 'blackstart-include';
const LIMITS = { files: 100, includes: 20, repositories: 10, text: 4096 };

/** Returns one set of variables for each repository. */
export async function readBorgmatic(shell: JobShell, args: readonly string[]) {
  const found: { file: string; variables: Map<string, string> }[] = [];
  for (const path of await listConfigFiles(shell, args)) {
    const config = await new ConfigLoader(shell).load(path);
    const fill = (text: string): string => interpolate(text, config, shell.variables);
    const variables = new Map(shell.variables);
    if (textAt(config, 'encryption_passcommand') !== undefined) variables.delete('BORG_PASSPHRASE');
    for (const [option, name] of Object.entries(VARIABLES)) {
      const value = textAt(config, option);
      if (value !== undefined) variables.set(name, fill(value));
    }
    const lists = [...listAt(config, 'exclude_from'), ...listAt(config, 'patterns_from')];
    for (const list of lists.slice(0, LIMITS.files)) await shell.read(fill(textAt(list) ?? ''));
    for (const repository of listAt(config, 'repositories').slice(0, LIMITS.repositories)) {
      const address = textAt(repository, 'path') ?? textAt(repository) ?? '';
      found.push({ file: path, variables: new Map(variables).set('BORG_REPO', fill(address)) });
    }
  }
  return found;
}

async function listConfigFiles(shell: JobShell, args: readonly string[]): Promise<string[]> {
  const named: string[] = [];
  let option = '';
  for (const word of args.flatMap((arg) => arg.split(/(?<=^--config)=/u))) {
    if (word.startsWith('-')) option = word;
    else if (option === '-c' || option === '--config') named.push(word);
  }
  const folders = ['/etc', shell.variables.get('XDG_CONFIG_HOME') ?? '~/.config'];
  const usual = folders.flatMap((folder) => [`${folder}/borgmatic/config.yaml`, `${folder}/borgmatic.d`]);
  const listed = await Promise.all((named.length > 0 ? named : usual).map((path) => shell.list(path)));
  const files = listed.flat().filter((path) => named.includes(path) || /\.ya?ml$/u.test(path));
  return files.slice(0, LIMITS.files);
}

class ConfigLoader {
  readonly #shell: JobShell;
  #files = 0;

  constructor(shell: JobShell) {
    this.#shell = shell;
  }

  async load(path: string): Promise<unknown> {
    this.#files += 1;
    if (this.#files > LIMITS.includes) return undefined;
    const text = (await this.#shell.read(path)) ?? '';
    // The parser drops unknown tags, and refuses to merge a file name.
    const plain = text
      .replaceAll(/<<: +!include /gu, `${INCLUDE}: `)
      .replaceAll(/(?<=\s)!include +([^\s#]+)/gu, `{ ${INCLUDE}: $1 }`);
    return this.#resolve(parseDocuments(plain).documents[0], posix.dirname(path));
  }

  /** Also moves the options out of the old sections. */
  async #resolve(value: unknown, folder: string): Promise<unknown> {
    if (Array.isArray(value)) return Promise.all(value.map((item) => this.#resolve(item, folder)));
    if (!isRecord(value)) return value;
    let included: unknown;
    for (const name of listAt(value, INCLUDE).flatMap((one) => textAt(one) ?? []))
      included = merge(included, await this.load(/^[/~]/u.test(name) ? name : posix.join(folder, name)));
    const options: [string, unknown][] = [];
    for (const [key, written] of Object.entries(value)) {
      const own = await this.#resolve(written, folder);
      if (key === 'location' || key === 'storage') included = merge(included, own);
      else if (key !== INCLUDE) options.push([key, own]);
    }
    return options.length === 0 ? included : merge(included, Object.fromEntries(options));
  }
}

function merge(included: unknown, own: unknown): unknown {
  if (Array.isArray(included) && Array.isArray(own)) return [...listAt(included), ...listAt(own)];
  if (!isRecord(included) || !isRecord(own)) return own ?? included;
  const merged = new Map(entriesAt(included));
  for (const [key, value] of entriesAt(own)) merged.set(key, merge(merged.get(key), value));
  return Object.fromEntries(merged);
}

function interpolate(written: string, config: unknown, variables: JobShell['variables']): string {
  if (written.length > LIMITS.text) return UNKNOWN;
  const constantOf = (name: string) => textAt(config, 'constants', name)?.slice(0, LIMITS.text);
  const text = written
    .replaceAll(/(?<!\$)\{(\w+)\}/gu, (whole, name: string) => constantOf(name) ?? whole)
    .slice(0, LIMITS.text)
    .replaceAll(/\\?\$\{[^{}]+\}/gu, (word) => (word.startsWith('\\') ? word.slice(1) : expandWord(word, variables)));
  const [, store, name = ''] = /^\{credential (\w+) (.+)\}$/u.exec(text) ?? [];
  if (store === undefined) return text;
  if (store === 'systemd') return CONTENT_OF + expandWord(`$CREDENTIALS_DIRECTORY/${name}`, variables);
  return store === 'file' ? CONTENT_OF + name : UNKNOWN;
}
