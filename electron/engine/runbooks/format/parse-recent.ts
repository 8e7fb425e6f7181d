/** A runbook that is being saved is validated, linted and listed in turn. This parses it once for all three. */
import { digestOf, type Input, readBesideOnDisk, recordingInputs } from './includes.ts';
import { type ParsedRunbook, parseRunbook } from './parse.ts';

/** Each result holds the syntax trees of its files. */
const MAX_RECENT = 12;

const recent = new Map<string, { inputs: Input[]; parsed: ParsedRunbook }>();

/** Like `parseRunbook`, but the result is shared and must not be changed. */
export function parseOrReuse(bytes: Uint8Array, path: string, readBeside = readBesideOnDisk(path)): ParsedRunbook {
  const key = `${digestOf(bytes)} ${path}`;
  const before = recent.get(key);
  if (before?.inputs.every(({ file, digest }) => digestOf(readBeside(file)) === digest) === true) return before.parsed;
  const inputs: Input[] = [];
  const parsed = parseRunbook(bytes, path, recordingInputs(readBeside, inputs));
  recent.delete(key);
  recent.set(key, { inputs, parsed });
  const [oldest] = recent.keys();
  if (recent.size > MAX_RECENT && oldest !== undefined) recent.delete(oldest);
  return parsed;
}
