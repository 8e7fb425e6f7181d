/** Finds the images and Compose files that a job's commands use. */
import { posix } from 'node:path';
import { createNeed, type Need } from '../../../../contract/links.ts';
import type { StartedProgram } from '../../../runbooks/format/commands.ts';
import { entryOf, type JobHost } from './job-host.ts';

const DEFAULT_FILES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
/** Any other option is assumed to have a value, so that a password is never taken for the name of an image. */
const SWITCH =
  /^-[dDiPqtT]+$|^--(?:rm|init|detach|interactive|tty|privileged|read-only|publish-all|no-[a-zA-Z]+|quiet(?:-pull)?|replace|build|service-ports|use-aliases|remove-orphans|compatibility|verbose)$/u;
const WITH_VALUE = /=|^-[dDiPqtT]*[^-dDiPqtT]./u;
const NAME = /^\w[\w./:@-]{0,254}$/u;

/** Splits the arguments at the first operand. */
function splitOptions(args: readonly string[]): { options: string[]; rest: string[] } {
  let at = 0;
  for (let word = args[0]; word?.startsWith('-') === true; word = args[at])
    at += SWITCH.test(word) || WITH_VALUE.test(word) ? 1 : 2;
  return { options: args.slice(0, at).flatMap((word) => word.split('=', 2)), rest: args.slice(at) };
}

interface Caller {
  folder: string;
  variables: ReadonlyMap<string, string>;
  /** Returns the absolute path, or null if it is computed. */
  pathOf(word: string): string | null;
}

/** Returns null if the image is only known when the job runs. */
export async function findContainerNeeds(
  on: JobHost,
  { program, args }: StartedProgram,
  caller: Caller,
): Promise<Need[] | null> {
  if (/^(?:docker|podman)-compose$/u.test(program)) return findComposeNeeds(on, args, caller);
  if (program !== 'docker' && program !== 'podman') return [];
  const { rest: words } = splitOptions(args);
  const [verb, ...rest] = words[0] === 'container' ? words.slice(1) : words;
  if (verb === 'compose') return findComposeNeeds(on, rest, caller);
  if (verb !== 'run' && verb !== 'create') return [];
  const [image = ''] = splitOptions(rest).rest;
  return NAME.test(image) ? [createNeed({ kind: 'image', name: image, at: { image }, found_by: 'setting' })] : null;
}

/** Compose also looks in the parents of its working folder. */
function defaultFilesOf(folder: string): string[] {
  const own = DEFAULT_FILES.map((name) => posix.join(folder, name));
  return folder === '/' ? own : [...own, ...defaultFilesOf(posix.dirname(folder))];
}

async function findComposeNeeds(on: JobHost, args: readonly string[], caller: Caller): Promise<Need[]> {
  const { options, rest } = splitOptions(args);
  const valuesOf = (...names: string[]): string[] => options.filter((_, at) => names.includes(options[at - 1] ?? ''));
  const given = valuesOf('-f', '--file');
  const named = given.length > 0 ? given : caller.variables.get('COMPOSE_FILE')?.split(':');
  const folder = caller.pathOf(valuesOf('--project-directory')[0] ?? '.') ?? caller.folder;
  const paths = named?.flatMap((word) => caller.pathOf(word) ?? []) ?? defaultFilesOf(folder);
  const [service = ''] = rest[0] === 'run' ? splitOptions(rest.slice(1)).rest : [];
  const traceOf = await on.tracer.trace(paths);
  const needs = paths.flatMap((path) => {
    const entry = entryOf(traceOf(path));
    if (entry === null) return [];
    const at = { compose_file: [...new Set([path, entry.path])], runs: NAME.test(service) ? service : '' };
    return createNeed({ kind: 'compose', name: path, at, found_by: 'setting' });
  });
  return named === undefined ? needs.slice(0, 1) : needs;
}
