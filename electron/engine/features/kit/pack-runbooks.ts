/** Writes the runbooks and the files next to them into a kit, without the files that contain a secret. */
import { realpathSync, statSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import type { KitGap } from '../../../contract/kit.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { pathBelow } from '../../base/platform/paths.ts';
import type { SourceFile } from '../../runbooks/kit/kit-events.ts';
import { KIT_PATHS, plainDataPath } from '../../runbooks/kit/kit-layout.ts';
import { stageFiles } from '../../base/files/staged-files.ts';
import { findNamedFiles } from '../../runbooks/own-runbooks/named-files.ts';
import type { CollectedSecrets } from './collect-secrets.ts';
import type { KitDraft } from './kit-draft.ts';
import type { RunbookGroup } from './select-runbooks.ts';

/** A shorter password may be an ordinary word, such as the name of the database. */
const SHORTEST_SEARCHED = 12;
const PRIVATE_KEY = /^(?:-----BEGIN [A-Z ]*PRIVATE KEY(?: BLOCK)?-----\r?\n[^-]{40}|AGE-SECRET-KEY-1\w{58})/mu;

const realPath = (path: string): string => attempt(() => realpathSync(path)) ?? path;

function listTextFiles({ path, included = [] }: RunbookGroup['entries'][number]): string[] {
  return [path, ...included.map((name) => join(path, '..', name))];
}

/** @returns `refusal` is set if the text of a runbook itself contains a secret. */
export function withoutSecretFiles(
  group: RunbookGroup,
  { values, files: secretFiles }: Pick<CollectedSecrets, 'values' | 'files'>,
): { group: RunbookGroup; gaps: KitGap[]; refusal: string | null } {
  const { folder, original, entries, survey } = group;
  const named = new Set([...secretFiles].map(realPath));
  const isNamed = (path: string): boolean => [folder, original].some((one) => named.has(realPath(join(one, path))));
  const texts = new Set(entries.flatMap(listTextFiles));
  const leaking = survey.files
    .map(({ path }) => path)
    .filter((path) => {
      const bytes = Buffer.from(survey.bytes.get(path) ?? []);
      const hasValue = values.some((value) => value.length >= SHORTEST_SEARCHED && bytes.includes(value));
      return !isNamed(path) && (hasValue || PRIVATE_KEY.test(bytes.toString('latin1')));
    });
  const text = leaking.find((path) => texts.has(join(folder, path)));
  const files = survey.files.filter(({ path }) => !isNamed(path) && !leaking.includes(path));
  return {
    group: { ...group, survey: { ...survey, files } },
    refusal: text === undefined ? null : `${basename(text)} contains a secret in plain text. Remove it from that file.`,
    gaps: leaking.map((path) => ({
      kind: 'secret',
      system: entries[0]?.runbook.front.system ?? null,
      command: null,
      text: `${join(original, path)} is not in the kit, because it contains a secret in plain text. If a recovery needs the file, declare it under secrets.`,
    })),
  };
}

const folderNameOf = ({ entries }: RunbookGroup, index: number): string => `${index + 1}-${entries[0]?.id ?? ''}`;

type Files = RunbookGroup['survey']['files'];

/** The other files are backups and images, which change without a new signature. */
export const listSignedFiles = ({ survey }: RunbookGroup): Files =>
  survey.files.filter(({ sha256 }) => sha256 !== null);

/** An import needs only these. */
export function listRunbookTexts({ folder, entries, survey }: RunbookGroup): Files {
  const texts = new Set(entries.flatMap(listTextFiles));
  return survey.files.filter(({ path }) => texts.has(join(folder, path)));
}

const dataPathOf = (group: RunbookGroup, index: number, path: string): string =>
  `${KIT_PATHS.runbookData}/${folderNameOf(group, index)}/${path}.age`;

/** Adds the backups and images that are next to the runbooks. They are encrypted. */
export function addRunbookData(draft: KitDraft, groups: readonly RunbookGroup[]): void {
  for (const [index, group] of groups.entries())
    for (const { path, size } of group.survey.files.filter(({ sha256 }) => sha256 === null)) {
      const file = { from: join(group.folder, path), size, sha256: null, isEncrypted: true };
      draft.copied.set(dataPathOf(group, index, path), file);
    }
}

/**
 * Returns the signed files that an import does not need, by their path in the kit, for encryption. Only those that a
 * runbook names get a digest in clear, because that of a short file would allow guessing a password in it.
 */
export function takeOtherFiles(draft: KitDraft, groups: readonly RunbookGroup[]): Map<string, Uint8Array> {
  const plaintexts = new Map<string, Uint8Array>();
  const digests: Record<string, string | null> = {};
  for (const [index, group] of groups.entries()) {
    const texts = listRunbookTexts(group);
    const named = group.entries.flatMap(({ runbook }) => findNamedFiles(runbook).all);
    for (const { path, sha256 } of listSignedFiles(group).filter((file) => !texts.includes(file))) {
      const inKit = dataPathOf(group, index, path);
      const file = join(group.folder, path);
      plaintexts.set(inKit, group.survey.bytes.get(path) ?? Buffer.alloc(0));
      if (named.some((one) => one === file || pathBelow(one, file) !== null))
        digests[plainDataPath(inKit) ?? ''] = sha256;
    }
  }
  if (Object.keys(digests).length > 0) draft.written.set(KIT_PATHS.namedFiles, JSON.stringify(digests));
  return plaintexts;
}

/** @param select Returns the files that are written in clear. */
export async function writeRunbooks(
  { staging }: KitDraft,
  groups: readonly RunbookGroup[],
  select: (group: RunbookGroup) => Files,
): Promise<void> {
  for (const [index, group] of groups.entries()) {
    const target = join(staging, KIT_PATHS.addedRunbooks, folderNameOf(group, index));
    await stageFiles(group.folder, { files: select(group), bytes: group.survey.bytes }, target);
  }
}

/** Lists the files that belong to a system's runbooks. Backups are left out, because they change every day. */
export function listSourceFiles(groups: readonly RunbookGroup[], system: string): SourceFile[] {
  return groups.flatMap(({ folder, entries, survey }) => {
    const pathsOf = (isOwn: boolean): string[] =>
      entries
        .filter(({ runbook }) => (runbook.front.system === system) === isOwn)
        .flatMap(listTextFiles)
        .map((path) => relative(folder, path));
    const own = pathsOf(true);
    const others = pathsOf(false);
    return survey.files
      .filter(({ path, sha256 }) => own.length > 0 && sha256 !== null && (own.includes(path) || !others.includes(path)))
      .map(({ path, sha256 }) => toSourceFile(join(folder, path), sha256));
  });
}

export function toSourceFile(path: string, sha256: string | null): SourceFile {
  return { path, sha256, modified: Math.floor(attempt(() => statSync(path).mtimeMs) ?? 0) };
}
