/** The verifier page. It inspects the selected files once, and decides again whenever the fingerprint changes. */
import { parseFingerprint } from '../fingerprint.ts';
import { type Inspection, decideVerdict } from '../verdict.ts';
import { inspectFile } from '../inspect-file.ts';
import { inspectPack } from '../inspect-pack.ts';
import type { SourceFile } from '../pack-source.ts';
import type { PackVerification } from '../../contract/audit-pack.ts';
import { escapeInvisible } from '../../contract/escape-invisible.ts';

// Renders the result. File names come from an untrusted zip, so they are only ever inserted as text.

const SYMBOLS = { verified: '✓', unconfirmed: '?', failed: '×' } as const;

function element(tag: string, className: string, ...content: (string | Node)[]): HTMLElement {
  const made = Object.assign(document.createElement(tag), { className });
  for (const part of content) made.append(typeof part === 'string' ? escapeInvisible(part) : part);
  return made;
}

function list(lines: readonly string[]): HTMLElement {
  const made = element('ul', '');
  for (const line of lines) made.append(element('li', '', line));
  return made;
}

function renderNotice(text: string): HTMLElement {
  return element('p', 'result', text);
}

function describeSigned({ title, at, files }: NonNullable<PackVerification['signed']>): string {
  const time = new Date(at).toISOString().slice(0, 16).replace('T', ' ');
  return `${title}. Signed ${time} UTC.${files === 1 ? '' : ` ${files} files.`}`;
}

const ADVICE = {
  verified:
    'The result covers only what you selected, so read that copy. It does not say that the tests passed: the reports say that.',
  unconfirmed: 'Anyone can sign with a key of their own. Enter the twelve words that the sender gave you.',
  failed: 'Tell the sender, and ask for a new copy.',
} as const;

function renderResult(selection: string, inspection: Inspection, expected: readonly string[]): HTMLElement {
  const { verdict, headline, signed, problems, ignored } = decideVerdict(inspection, expected);
  const needsAdvice = verdict !== 'unconfirmed' || (expected.length === 0 && inspection.vkey !== null);
  const summary = `Ignored files that Windows or macOS added: ${ignored.length}`;
  return element(
    'section',
    `result ${verdict}`,
    element('h2', '', `${SYMBOLS[verdict]} ${headline}`),
    ...(problems.length === 0 ? [] : [list(problems.map(({ message }) => message))]),
    element('p', '', `Selected: ${selection}`),
    // A forger writes the title too, so it is only shown once the key is confirmed.
    ...(signed === null || verdict !== 'verified' ? [] : [element('p', '', describeSigned(signed))]),
    ...(needsAdvice ? [element('p', 'note', ADVICE[verdict])] : []),
    ...(ignored.length === 0 ? [] : [element('details', 'note', element('summary', '', summary), list(ignored))]),
  );
}

// Turns what the reader selected or dropped into something that can be inspected.

interface SelectedFile {
  path: string;
  file: File;
}

function toSourceFile({ path, file }: SelectedFile): SourceFile {
  return {
    path,
    size: file.size,
    isRegular: true,
    read: async (take) => take(new Uint8Array(await file.arrayBuffer())),
  };
}

function inspectSelection(files: readonly SelectedFile[]): Promise<Inspection> {
  const [only] = files;
  return files.length === 1 && only !== undefined && !only.path.includes('/')
    ? inspectFile(only.file, only.path)
    : inspectPack({ files: files.map(toSourceFile) });
}

function listChosen(files: FileList | null): SelectedFile[] {
  return Array.from(files ?? [], (file) => ({ path: file.webkitRelativePath || file.name, file }));
}

const isFolder = (entry: FileSystemEntry): entry is FileSystemDirectoryEntry => entry.isDirectory;
const isFile = (entry: FileSystemEntry): entry is FileSystemFileEntry => entry.isFile;

async function listEntry(entry: FileSystemEntry): Promise<SelectedFile[]> {
  if (isFile(entry))
    return [{ path: entry.fullPath.slice(1), file: await new Promise((done, fail) => entry.file(done, fail)) }];
  if (!isFolder(entry)) return [];
  const reader = entry.createReader();
  const found: SelectedFile[] = [];
  // Each call returns only a part of a large folder.
  for (;;) {
    const entries = await new Promise<FileSystemEntry[]>((done, fail) => reader.readEntries(done, fail));
    if (entries.length === 0) return found;
    for (const one of entries) found.push(...(await listEntry(one)));
  }
}

/**
 * Must be called during the drop event, after which the browser empties the list. Chromium rejects a folder on a
 * `file://` page. Its file system handles would work, but they omit some names, and could so hide an added file.
 */
async function listDropped({ items, files }: DataTransfer): Promise<SelectedFile[]> {
  const entries = Array.from(items).flatMap((item) => item.webkitGetAsEntry() ?? []);
  return entries.some(isFolder) ? (await Promise.all(entries.map(listEntry))).flat() : listChosen(files);
}

function find<T extends HTMLElement>(id: string, type: new () => T): T {
  const found = document.getElementById(id);
  if (!(found instanceof type)) throw new TypeError(`The page has no element ${id}.`);
  return found;
}

const field = find('fingerprint', HTMLTextAreaElement);
const note = find('fingerprint-note', HTMLElement);
const result = find('result', HTMLElement);
const dropArea = find('drop', HTMLElement);
const FIELD_HINT = note.textContent;

let inspected: { name: string; inspection: Inspection } | null = null;
let latest: Promise<SelectedFile[]> | null = null;

function update(): void {
  const parsed = parseFingerprint(field.value);
  // A word that is still being typed is not a mistake yet.
  const isComplete = document.activeElement !== field || inspected !== null;
  const mistake = 'mistake' in parsed && field.value.trim() !== '' && isComplete ? parsed.mistake : null;
  note.textContent = mistake ?? FIELD_HINT;
  note.classList.toggle('mistake', mistake !== null);
  field.setAttribute('aria-invalid', String(mistake !== null));
  if (inspected === null) return;
  const expected = 'fingerprint' in parsed ? [parsed.fingerprint] : [];
  result.replaceChildren(renderResult(inspected.name, inspected.inspection, expected));
}

/** A slow earlier selection must not replace the result of a later one. */
async function verify(selection: Promise<SelectedFile[]>): Promise<void> {
  latest = selection;
  inspected = null;
  result.replaceChildren(renderNotice('Verifying…'));
  try {
    const files = await selection;
    const inspection = await inspectSelection(files);
    if (latest !== selection) return;
    const names = new Set(files.map(({ path }) => path.split('/')[0]));
    inspected = { name: [...names].join(', ') || 'no files', inspection };
    update();
  } catch {
    const text = 'Nothing was verified, because the browser could not read that. Use a button above to select it.';
    if (latest === selection) result.replaceChildren(renderNotice(text));
  }
  result.scrollIntoView({ block: 'nearest' });
}

for (const id of ['file', 'folder']) {
  const input = find(id, HTMLInputElement);
  find(`choose-${id}`, HTMLButtonElement).addEventListener('click', () => input.click());
  input.addEventListener('change', () => {
    const files = listChosen(input.files);
    input.value = ''; // Allows selecting the same file again.
    void verify(Promise.resolve(files));
  });
}
field.addEventListener('input', update);
field.addEventListener('blur', update);

document.addEventListener('dragover', (event) => {
  if (event.dataTransfer?.types.includes('Files') !== true) return;
  event.preventDefault();
  dropArea.classList.add('over');
});
document.addEventListener('dragleave', () => dropArea.classList.remove('over'));
document.addEventListener('drop', (event) => {
  if (event.dataTransfer?.types.includes('Files') !== true) return;
  event.preventDefault();
  dropArea.classList.remove('over');
  void verify(listDropped(event.dataTransfer));
});

const dark = matchMedia('(prefers-color-scheme: dark)');
const applyTheme = (): void => document.documentElement.setAttribute('data-theme', dark.matches ? 'dark' : 'light');
dark.addEventListener('change', applyTheme);
applyTheme();
