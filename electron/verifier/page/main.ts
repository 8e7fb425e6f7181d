/** The verifier page. It inspects the selected files once, and decides again whenever the fingerprint changes. */
import { parseFingerprint } from '../fingerprint.ts';
import type { Inspection } from '../verdict.ts';
import { inspectSelection, listChosen, listDropped, type SelectedFile } from './selected-files.ts';
import { renderNotice, renderResult } from './show-result.ts';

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
