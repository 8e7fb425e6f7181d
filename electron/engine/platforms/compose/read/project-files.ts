/** Collects the files that define a Compose project, and parses them. */
import { posix } from 'node:path';
import type { SnapshotGap } from '../../../../contract/snapshot.ts';
import { ComposeModel, type ComposePart } from '../../../snapshots/compose-file/compose-model.ts';
import { entriesAt, listAt, parseDocuments, textAt } from '../../../base/files/foreign-yaml.ts';
import { readProjectVariables } from '../../../snapshots/compose-file/env-files.ts';
import { interpolate } from '../../../snapshots/compose-file/variables.ts';
import type { ConfigFiles } from '../../../snapshots/sources/config-files.ts';
import { gap } from '../../../snapshots/sources/gaps.ts';

export interface ProjectLocation {
  project: string;
  folder: string;
  files: readonly string[];
  /** The files that were passed with `--env-file`. Without any, Compose reads `.env`. */
  envFiles: readonly string[];
}

export interface ProjectFiles extends ProjectLocation {
  model: ComposeModel;
  variables: ReadonlyMap<string, string>;
  /** The existing files that define `variables`. */
  variableFiles: string[];
  /** The files that hold one secret each. */
  secretFiles: { name: string; path: string }[];
  gaps: SnapshotGap[];
}

/** Each round reads the files that the previous one refers to. */
const MAX_ROUNDS = 8;

/** What is needed to describe the services. */
export type ParsedProject = Pick<ProjectFiles, 'project' | 'model' | 'variables'>;

export interface FileContents {
  get(path: string): { content: Uint8Array } | null;
}

export const bytesOf = (config: FileContents, path: string): Uint8Array =>
  config.get(path)?.content ?? new Uint8Array();

/** @param shell Variables that are known to have come from the shell. */
export async function readProjectFiles(
  config: ConfigFiles,
  location: ProjectLocation,
  { shell, isExcluded }: { shell: ReadonlyMap<string, string>; isExcluded: (service: string) => boolean },
): Promise<ProjectFiles> {
  const { folder, files, envFiles } = location;
  const main = envFiles.length > 0 ? envFiles : [`${folder}/.env`];
  const wanted = new Map([...files, ...main].map((path) => [path, { isOptional: path === `${folder}/.env` }]));
  let included: string[] = [];
  for (let round = 1; ; round += 1) {
    await Promise.all([...wanted].map(([path, options]) => config.ensure(path, options)));
    const known = wanted.size;
    const variableFiles = [...included, ...main].filter((path) => config.get(path) !== null);
    const variables = new Map([['PWD', folder], ['COMPOSE_PROJECT_NAME', location.project], ...shell]);
    for (const path of variableFiles)
      for (const [name, value] of readProjectVariables(bytesOf(config, path), variables))
        if (name !== 'PWD') variables.set(name, value);
    const gaps: SnapshotGap[] = [];
    const want = (path: string, options = { isOptional: false }): void => {
      if (!path.startsWith('/'))
        gaps.push(gap('config', 'fail', `The path ${path} depends on the shell. Use an absolute path.`));
      else if (!wanted.has(path)) wanted.set(path, options);
    };
    const model = parse(config, location, variables, want, gaps);
    const secretFiles = wantMounted(model, variables, wantOfServices(model, isExcluded, want), want, gaps);
    const isSettled = wanted.size === known && included.length === model.includedEnvFiles.size;
    included = [...model.includedEnvFiles.keys()];
    if (isSettled || round === MAX_ROUNDS) {
      if (!isSettled)
        gaps.push(gap('config', 'fail', 'The Compose files include each other too deeply. Merge some of them.'));
      return { ...location, model, variables, variableFiles, secretFiles, gaps };
    }
  }
}

type Want = (path: string, options?: { isOptional: boolean }) => void;

function parse(
  config: ConfigFiles,
  { files, folder }: ProjectLocation,
  variables: ReadonlyMap<string, string>,
  want: Want,
  gaps: SnapshotGap[],
): ComposeModel {
  const invalid = (file: string, fault: string): number =>
    gaps.push(gap('config', 'fail', `${file} cannot be parsed: ${fault}. Fix the file, then refresh the snapshot.`));
  const parts = files.flatMap((file): ComposePart[] => {
    const { documents, fault } = parseDocuments(config.text(file) ?? '');
    if (fault !== null) invalid(file, fault);
    return documents.map((value) => ({ file, value, folder }));
  });
  return new ComposeModel(parts, {
    paths: posix,
    expand: (text) => interpolate(text, variables),
    home: variables.get('HOME'),
    read: (file) => config.text(file),
    onFile: (file) => want(file),
    onUnread(from, file) {
      const text = file === null ? null : config.text(file);
      if (file === null)
        gaps.push(
          gap('config', 'fail', `${from} includes a remote file, which a rebuild cannot fetch. Include a local copy.`),
        );
      else if (text !== null) invalid(file, parseDocuments(text).fault ?? 'it is empty');
    },
  });
}

/** Returns the secrets and configs that the services use, as SECTION/NAME. */
function wantOfServices(model: ComposeModel, isExcluded: (service: string) => boolean, want: Want): Set<string> {
  for (const [path, options] of model.includedEnvFiles) want(path, options);
  const used = new Set<string>();
  for (const [service, parts] of model.services) {
    // Compose needs the environment files of every service, even of one that is not started.
    const hasProfile = parts.some(({ value }) => listAt(value, 'profiles').length > 0);
    for (const { path, isOptional } of model.envFilesOf(parts)) want(path, { isOptional: isOptional || hasProfile });
    for (const part of isExcluded(service) ? [] : parts) {
      for (const one of listAt(part.value, 'label_file')) want(model.path(part, textAt(one) ?? ''));
      for (const one of listAt(part.value, 'security_opt')) {
        const profile = /^seccomp[=:](?!unconfined$|builtin$)(.+)/u.exec(textAt(one) ?? '')?.[1];
        if (profile !== undefined) want(model.path(part, profile));
      }
      for (const section of ['secrets', 'configs'])
        for (const one of listAt(part.value, section))
          used.add(`${section}/${textAt(one, 'source') ?? textAt(one) ?? ''}`);
    }
  }
  return used;
}

/** Returns the secret files among the secrets and configs. */
function wantMounted(
  model: ComposeModel,
  variables: ReadonlyMap<string, string>,
  used: ReadonlySet<string>,
  want: Want,
  gaps: SnapshotGap[],
): ProjectFiles['secretFiles'] {
  const secretFiles: ProjectFiles['secretFiles'] = [];
  for (const section of ['secrets', 'configs']) {
    const entries = model.files.flatMap((part) =>
      entriesAt(part.value, section).map(([name, spec]) => [name, { part, spec }] as const),
    );
    for (const [name, { part, spec }] of [...new Map(entries)].filter(([one]) => used.has(`${section}/${one}`))) {
      const file = textAt(spec, 'file');
      const variable = textAt(spec, 'environment');
      if (file !== undefined) want(model.path(part, file));
      if (file !== undefined && section === 'secrets') secretFiles.push({ name, path: model.path(part, file) });
      if (file !== undefined || textAt(spec, 'content') !== undefined || variables.has(variable ?? '')) continue;
      const origin = variable === undefined ? 'is external' : `comes from the shell variable ${variable}`;
      const text = `The entry ${name} under "${section}" ${origin}, so a rebuild would lack it. Put it in a file.`;
      gaps.push(gap(section === 'secrets' ? 'keys' : 'config', 'fail', text));
    }
  }
  return secretFiles;
}
