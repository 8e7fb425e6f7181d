/** Writes the runbooks and the files next to them into a kit, without the files that contain a secret. */
import { realpathSync, rmSync, statSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import type { KitGap } from '../../../contract/kit.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { SourceFile } from '../../runbooks/kit/kit-events.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import { stageFiles } from '../../runbooks/own-runbooks/copy-files.ts';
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

/** The other files are backups and images, which change without a new signature. */
export const listSignedFiles = ({ survey }: RunbookGroup): RunbookGroup['survey']['files'] =>
  survey.files.filter(({ sha256 }) => sha256 !== null);

/** Adds the backups and images that are next to the runbooks. They are encrypted. */
export function addRunbookData(draft: KitDraft, groups: readonly RunbookGroup[]): void {
  for (const [index, group] of groups.entries())
    for (const { path, size } of group.survey.files.filter(({ sha256 }) => sha256 === null)) {
      const file = { from: join(group.folder, path), size, sha256: null, isEncrypted: true };
      draft.copied.set(`${KIT_PATHS.runbookData}/${folderNameOf(group, index)}/${path}.age`, file);
    }
}

/** Replaces the runbooks that an earlier pack wrote. */
export async function writeRunbooks(kit: string, groups: readonly RunbookGroup[]): Promise<void> {
  const target = join(kit, KIT_PATHS.addedRunbooks);
  rmSync(target, { recursive: true, force: true });
  for (const [index, group] of groups.entries()) {
    const signed = { files: listSignedFiles(group), bytes: group.survey.bytes };
    await stageFiles(group.folder, signed, join(target, folderNameOf(group, index)));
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
