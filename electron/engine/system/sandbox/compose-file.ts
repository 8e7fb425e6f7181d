/** Parses the subset of a Compose file that rehearsals support. Unknown fields never reach the container engine. */
import { hash } from 'node:crypto';
import { basename } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import { readNamedFile } from '../../base/files/read-text-file.ts';
import { attempt, errorMessage } from '../../base/platform/attempt.ts';
import { MissingPrerequisiteError } from './throwaway-host.ts';

const Text = z.union([z.string(), z.number(), z.boolean()]).transform(String);
const Words = z.union([z.string().transform(splitWords), z.array(Text)]);
const listOf = <T extends z.ZodType>(item: T) => z.union([z.array(item), item.transform((one) => [one])]).default([]);

const Volume = z.union([
  z.string().transform((text) => {
    const [first = '', second, options = ''] = splitAtColons(text);
    return { source: second === undefined ? '' : first, target: second ?? first, read_only: /\bro\b/u.test(options) };
  }),
  z.object({ source: z.string().default(''), target: z.string(), read_only: z.boolean().default(false) }),
]);
const Port = z.union([
  Text.transform((text) => {
    const [target = '', published = ''] = splitAtColons(text.replace(/\/\w+$/u, '')).toReversed();
    return { target, published };
  }),
  z.object({ target: Text, published: Text.default('') }),
]);
const Environment = z.union([
  z.record(z.string(), Text.nullable()),
  z
    .array(z.string())
    .transform((lines) =>
      Object.fromEntries(lines.map((line) => [line.split('=')[0] ?? '', /=(.*)/su.exec(line)?.[1] ?? null])),
    ),
]);

const Service = z.object({
  image: z.string().optional(),
  command: Words.nullish(),
  entrypoint: Words.nullish(),
  environment: Environment.default({}),
  env_file: listOf(z.union([z.string(), z.object({ path: z.string() }).transform(({ path }) => path)])),
  volumes: z.array(Volume).default([]),
  tmpfs: listOf(z.string()),
  ports: z.array(Port).default([]),
  expose: z.array(Text).default([]),
  user: Text.optional(),
  working_dir: z.string().optional(),
  container_name: z.string().optional(),
  hostname: z.string().optional(),
  profiles: z.array(z.string()).default([]),
  healthcheck: z.object({ test: z.union([z.string(), z.array(Text)]).optional() }).optional(),
  depends_on: z
    .union([
      z.record(z.string(), z.object({ condition: z.string().optional() })),
      z
        .array(z.string())
        .transform((names) => Object.fromEntries(names.map((name) => [name, { condition: undefined }]))),
    ])
    .default({}),
});
export type ComposeService = z.infer<typeof Service> & { name: string; leftOut: string[] };

/** These fields have no effect on a single short-lived start. */
const WITHOUT_EFFECT = /^(?:x-.*|restart|networks|links|labels|logging|build|deploy|pull_policy|stop_\w+|init|tty)$/u;
const ComposeFile = z.looseObject({
  services: z.record(z.string().regex(/^\w[\w.-]*$/u), z.record(z.string(), z.unknown())),
});

/**
 * Excludes services that belong to a profile.
 * @throws MissingPrerequisiteError
 */
export function readComposeFile({ file, sha256 }: { file: string; sha256: string }): ComposeService[] {
  const needed = (what: string): MissingPrerequisiteError =>
    new MissingPrerequisiteError(`A Compose file ${basename(file)} ${what}`);
  const bytes = attempt(() => readNamedFile(file, SIZE_LIMITS.runbook));
  if (bytes === null) throw needed('next to the system file.');
  if (hash('sha256', bytes) !== sha256)
    throw needed('that has not changed since the runbook was loaded. Run the rehearsal again.');
  const checked = <T>(schema: z.ZodType<T>, value: unknown, where: string[]): T => {
    const { data, error } = schema.safeParse(value);
    if (data !== undefined) return data;
    throw needed(
      `with valid fields. Fix the field ${[...where, ...(error?.issues[0]?.path ?? ['services'])].join('.')}.`,
    );
  };
  const whole = checked(ComposeFile, readYaml(bytes.toString('utf8'), needed), []);
  if ('include' in whole || Object.values(whole.services).some((fields) => 'extends' in fields))
    throw needed(
      'without include or extends. Merge it into one file, for example with "docker compose config --no-interpolate".',
    );
  return Object.entries(whole.services)
    .map(([name, fields]) => ({
      ...checked(Service, fields, ['services', name]),
      name,
      leftOut: Object.keys(fields).filter(
        (field) => !Object.hasOwn(Service.shape, field) && !WITHOUT_EFFECT.test(field),
      ),
    }))
    .filter(({ profiles }) => profiles.length === 0);
}

function readYaml(text: string, needed: (what: string) => MissingPrerequisiteError): unknown {
  try {
    return parse(text, { merge: true, logLevel: 'error' });
  } catch (thrown) {
    // Use only the first line of the error. The rest quotes the file, which may contain passwords.
    throw needed(`that is valid YAML: ${errorMessage(thrown).split('\n')[0] ?? ''}`);
  }
}

/** Expands `$NAME` and `${NAME}`, including the forms with a default value. */
export function interpolate(text: string, variables: Readonly<Record<string, string | undefined>>): string {
  return text.replace(
    /\$(?:\$|([A-Za-z_]\w*)|\{(\w+)(?:(:?)([-?+])((?:\$\{[^}]*\}|[^}])*))?\})/gu,
    (_whole, ...[bare, braced, colon, sign, other = '']: (string | undefined)[]) => {
      const name = bare ?? braced;
      if (name === undefined) return '$';
      const value = Object.hasOwn(variables, name) ? variables[name] : undefined;
      const isSet = value !== undefined && (value !== '' || colon !== ':');
      if (sign === '+') return isSet ? interpolate(other, variables) : '';
      return sign === '-' && !isSet ? interpolate(other, variables) : (value ?? '');
    },
  );
}

function splitAtColons(text: string): string[] {
  return text.match(/(?:\$\{[^}]*\}|[^:])+/gu) ?? [];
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
