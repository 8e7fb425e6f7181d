/**
 * Expands `{{name}}` templates in a single pass. A value is never expanded again or split into several arguments.
 *
 * `{{{{` is a literal `{{`. A name can be a parameter, capture, decision, built-in, `scratch.X.Y`, `row.X` or
 * `place.X.Y`, or `secret_file:NAME` in argv and env. `{{name|sh}}` quotes the value (see `contract/quoting.ts`).
 */
import { EngineError } from '../../../contract/errors.ts';
import { isQuoting, quoteValue } from '../../../contract/quoting.ts';

export const BUILT_IN_VARIABLES = ['runbook_dir', 'run_dir', 'data_dir', 'blackstart'] as const;

const NAME =
  /^(?:(?:row\.)?[a-z][a-z0-9_]{0,63}|scratch\.[a-z][a-z0-9_]{0,63}\.[a-z]{1,16}|place\.[a-z][a-z0-9_-]{0,63}\.[a-z]{1,16}|secret_file:[a-z][a-z0-9_]{0,63})$/u;
const SECRET_FILE = 'secret_file:';

/** The `{{scratch.NAME.FIELD}}` fields provided by each kind of sandbox resource. */
export const SANDBOX_FIELDS = {
  postgres: ['host', 'port', 'user', 'database'],
  mariadb: ['options'],
  directory: ['path'],
  host: ['path'],
  namespace: ['namespace'],
} as const;

/** The context in which a template is used, which determines the allowed content. */
export type TemplateLocation = 'argv' | 'env' | 'cwd' | 'stdin' | 'path' | 'url' | 'expected' | 'text';

export type TemplatePart = { literal: string } | { name: string; marks?: string };
/** `offset` is in UTF-16 code units from the start of the text. */
export interface TemplateFault {
  offset: number;
  message: string;
}
export type ParsedTemplate = { ok: true; parts: TemplatePart[] } | { ok: false; fault: TemplateFault };

export interface FillOptions {
  in: TemplateLocation;
  /** Variables captured from tool output. Their values must not turn an argument into an option. */
  captures?: ReadonlySet<string>;
}

/** Returns NAME from `secret_file:NAME`, or null. */
export function secretNameIn(name: string): string | null {
  return name.startsWith(SECRET_FILE) ? name.slice(SECRET_FILE.length) : null;
}

const SECRET_FILE_TEMPLATE = /(\{\{secret_file:[a-z][a-z0-9_]{0,63}\}\})/u;

/** Returns the secrets referenced as files, even if the rest of the text is not a valid template. */
export function secretFilesIn(text: string): string[] {
  return text
    .split(SECRET_FILE_TEMPLATE)
    .flatMap((part, index) => (index % 2 === 1 ? [part.slice(`{{${SECRET_FILE}`.length, -2)] : []));
}

/**
 * Expands everything except `{{secret_file:NAME}}`, which is expanded when the program starts.
 * @throws EngineError `refused` if a value would introduce a `secret_file` template.
 */
export function fillAroundSecretFiles(written: string, fill: (text: string) => string): string {
  const parts = written.split(SECRET_FILE_TEMPLATE).map((part, index) => (index % 2 === 1 ? part : fill(part)));
  if (parts.some((part, index) => index % 2 === 0 && SECRET_FILE_TEMPLATE.test(part)))
    throw new EngineError('refused', `The value in "${written}" contains a {{secret_file:…}} template.`, {
      hint: 'Templates are not allowed in parameter values.',
    });
  return parts.join('');
}

/** Splits text into literals and variables. Reports the first `{{` that is neither a variable nor escaped. */
export function parseTemplate(text: string): ParsedTemplate {
  const parts: TemplatePart[] = [];
  let at = 0;
  for (;;) {
    const open = text.indexOf('{{', at);
    if (open < 0) break;
    if (open > at) parts.push({ literal: text.slice(at, open) });
    if (text.startsWith('{{{{', open)) {
      parts.push({ literal: '{{' });
      at = open + 4;
      continue;
    }
    const close = text.indexOf('}}', open);
    const [name = '', ...quotings] = close < 0 ? [] : text.slice(open + 2, close).split('|');
    if (!NAME.test(name) || !quotings.every(isQuoting) || (quotings.length > 0 && secretNameIn(name) !== null))
      return { ok: false, fault: { offset: open, message: faultMessage(text, open, close) } };
    parts.push(quotings.length === 0 ? { name } : { name, marks: `|${quotings.join('|')}` });
    at = close + 2;
  }
  if (at < text.length) parts.push({ literal: text.slice(at) });
  return { ok: true, parts };
}

function faultMessage(text: string, open: number, close: number): string {
  const shown = close < 0 ? text.slice(open, open + 20) : text.slice(open, close + 2);
  return `"${shown}" is not a valid template: expected {{name}}, without spaces`;
}

/** Returns the distinct variables in a template, or an empty array if it is invalid. */
export function variablesIn(text: string): string[] {
  const parsed = parseTemplate(text);
  if (!parsed.ok) return [];
  return [...new Set(parsed.parts.flatMap((part) => ('name' in part ? [part.name] : [])))];
}

/** Returns the variables used by any template in a block. */
export function valuesFilledInto(block: unknown): string[] {
  return [...JSON.stringify(block).matchAll(/\{\{\{\{|\{\{(\w+)[|}]/gu)].flatMap(([, name]) => name ?? []);
}

/**
 * Replaces every variable in a template with its value.
 * @param values Values by name, including `secret_file:NAME` and `scratch.X.Y`.
 * @throws EngineError `refused` if a variable is not set, or the result is not allowed in this context.
 */
export function fillTemplate(text: string, values: Readonly<Record<string, string>>, options: FillOptions): string {
  const parsed = parseTemplate(text);
  if (!parsed.ok)
    throw new EngineError('refused', `${parsed.fault.message}.`, {
      hint: 'For a literal {{, write {{{{.',
    });
  const filled = parsed.parts
    .map((part, index, parts) =>
      'literal' in part
        ? part.literal
        : quoteValue(valueOf(part.name, beginsArgument(parts[index - 1], part), values, options), part.marks ?? ''),
    )
    .join('');
  if (options.in !== 'text' && options.in !== 'stdin' && options.in !== 'expected' && filled.includes('\0')) {
    throw new EngineError('refused', `A NUL character is not allowed in ${WORDING[options.in]}.`, {
      hint: `Check the values used in "${text}".`,
    });
  }
  return filled;
}

/** In a shell command line, an argument starts after its opening quote. */
function beginsArgument(before: TemplatePart | undefined, { marks = '' }: { marks?: string }): boolean {
  return before === undefined || (marks.endsWith('|sh') && 'literal' in before && before.literal.endsWith(" '"));
}

/** Matches an optional argument in a remote shell command line, such as `'--port={{port|optional|sh}}'`. */
const OPTIONAL_IN_LINE = / '[\w-]+=\{\{([\w.-]+)\|optional\|sh\}\}'/gu;

/** Removes arguments whose `|optional` value is empty. */
export function withoutEmptyOptions(argv: readonly string[], values: Readonly<Record<string, string>>): string[] {
  return argv.flatMap((word) => {
    const name = /^[^{]*\{\{([\w.-]+)\|optional\}\}$/u.exec(word)?.[1];
    if (name !== undefined && values[name] === '') return [];
    return [word.replace(OPTIONAL_IN_LINE, (whole, inner: string) => (values[inner] === '' ? '' : whole))];
  });
}

/** Removes an empty host or port from a target's title. */
export function withoutEmptyAddress(title: string, values: Readonly<Record<string, string>>): string {
  return title.replace(/(?:, port| at) \{\{([\w.-]+)\}\}(?=,|$)/gu, (whole, name: string) =>
    values[name] === '' ? '' : whole,
  );
}

const WORDING: Readonly<Record<TemplateLocation, string>> = {
  argv: 'an argument',
  env: 'an environment variable',
  cwd: 'a folder',
  stdin: 'standard input',
  path: 'a path',
  url: 'a URL',
  expected: 'an expected value',
  text: 'a text',
};

function valueOf(name: string, first: boolean, values: Readonly<Record<string, string>>, options: FillOptions): string {
  if (secretNameIn(name) !== null && options.in !== 'argv' && options.in !== 'env') {
    throw new EngineError('refused', `{{${name}}} is not allowed in ${WORDING[options.in]}.`, {
      hint: 'Use it only in arguments (run) or in env.',
    });
  }
  const value = Object.hasOwn(values, name) ? values[name] : undefined;
  if (value === undefined)
    throw new EngineError('refused', `The value of {{${name}}} is not set yet.`, {
      hint: 'Run the step that captures it, or set the parameter.',
    });
  if (
    options.in === 'argv' &&
    first &&
    value.startsWith('-') &&
    options.captures?.has(name) === true &&
    !/^-\d+(?:\.\d+)?$/u.test(value)
  ) {
    throw new EngineError(
      'refused',
      `The captured value of {{${name}}} starts with "-", so the tool would treat it as an option.`,
      { hint: 'Check the output of the step that captured it.' },
    );
  }
  return value;
}

export function escapeTemplate(text: string): string {
  return text.replaceAll('{{', '{{{{');
}
