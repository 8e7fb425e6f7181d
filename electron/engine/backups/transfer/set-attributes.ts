/** Sets the extended attributes and ACLs of restored files on this laptop. Node has no call for them. */
import { machine } from 'node:os';
import { scriptFile } from '../../base/shell/script-file.ts';
import type { BackupContext } from '../core/context.ts';
import { CAPABILITY, unescapeName } from '../core/file-attributes.ts';
import { runProgram } from '../core/run-program.ts';
import { bytesOfName } from './exact-names.ts';
import type { FilePlan } from './staging-folder.ts';

const SET_ATTRIBUTES = scriptFile(new URL('./set-attributes.pl', import.meta.url));

/** Returns the paths that still lack an attribute. */
export async function setAttributes(top: string, plan: FilePlan, context: BackupContext): Promise<string[]> {
  const records = [...plan].flatMap(([path, { listed, owner }]) => {
    const attributes = listed.type === 'symlink' ? [] : [...(owner.attributes ?? [])];
    return attributes.filter(([key]) => key !== CAPABILITY).map(([key, value]) => ({ path, key, value }));
  });
  if (records.length === 0) return [];
  const lines = records.map(({ path, key, value }) => {
    const fields = [bytesOfName(`./${path}`), Buffer.from(unescapeName(key)), Buffer.from(value, 'latin1')];
    return Buffer.from(`${fields.map((field) => field.toString('hex')).join(' ')}\n`);
  });
  const { stdout } = await runProgram(context, {
    argv: ['perl', '-e', SET_ATTRIBUTES, '--', `${process.platform}-${machine()}`],
    cwd: top,
    stdin: { bytes: Buffer.concat(lines) },
    keepBytes: records.length,
  });
  const unset = records.filter((_, index) => stdout.text[index] !== 'y');
  return [...new Set(unset.map(({ path }) => path))];
}
