/** Reads the settings in an INI, dotenv, properties, YAML, TOML, JSON or PHP file as if they were variables. */
import { posix } from 'node:path';

const LARGEST_FILE = 256 * 1024;
const MAX_SETTINGS = 5_000;
const MAX_LINE = 4_096;
const MAX_DEPTH = 8;
const SECTION = /^\[{1,2}([\w.-]{1,100})\]{1,2}$/u;
const SETTING = /^(?:export |- )?["']?([\w.-]{1,100})["']?[ \t]{0,40}(?:=>|[=:])(.*)$/u;
const OPENS_BLOCK = /^(?:[[{]|&\w+|array ?\()?$/u;
/** A file can have the settings of every environment, as in Rails. */
const OTHER_ENVIRONMENT = /^(?:development|test)$/u;

/** A placeholder is filled in when the application starts. */
export const hasPlaceholder = (text: string): boolean => /\$[{(]|\{\{|<%|(?:^|[:@/])\$\w/u.test(text);

export const withoutComments = (text: string): string =>
  text.length > LARGEST_FILE ? '' : text.replace(/^[ \t]*(?:#|;|\/\/).*$/gmu, '');

const unquote = (text: string): string => /^(["'`])(.*?)\1/u.exec(text)?.[2] ?? text.replace(/ #.*|,$/u, '').trim();

/** A key starts with its section, or else with the file's name: HOST in the file "database" is database_HOST. */
export function settingsInFile(path: string, text: string): Map<string, string> {
  const settings = new Map<string, string>();
  let section = posix.parse(path).name;
  let parents: { key: string; indent: number }[] = [];
  for (const whole of withoutComments(text).split('\n')) {
    if (whole.length > MAX_LINE || settings.size >= MAX_SETTINGS) continue;
    const line = whole.trim();
    section = SECTION.exec(line)?.[1] ?? section;
    const [, key, rest = ''] = SETTING.exec(line) ?? [];
    if (key === undefined) continue;
    const indent = whole.search(/\S/u);
    parents = parents.filter((parent) => parent.indent < indent).slice(-MAX_DEPTH);
    const names = [section, ...parents.map((parent) => parent.key), key];
    const value = unquote(rest.trim());
    if (OPENS_BLOCK.test(value)) parents.push({ key, indent });
    else if (!hasPlaceholder(value) && !names.some((name) => OTHER_ENVIRONMENT.test(name)))
      settings.set(names.join('_').replace(/[.-]/gu, '_'), value);
  }
  return settings;
}
