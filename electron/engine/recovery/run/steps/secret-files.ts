/** Writes secrets to temporary files that exist only while the step runs. */
import { writeSecretFile, type SecretFile } from '../../../audit-log/credentials/secret-file.ts';
import type { RunContext } from './run-context.ts';

export interface SecretFiles {
  /** File paths, keyed by `secret_file:NAME`. */
  paths: Record<string, string>;
  remove(): void;
}

export function writeSecretFiles(context: RunContext, names: readonly string[]): SecretFiles {
  const delivered: SecretFile[] = [];
  const paths: Record<string, string> = {};
  const remove = (): void => delivered.forEach((file) => file.remove());
  try {
    for (const handle of names.flatMap((name) => context.secrets.get(name) ?? [])) {
      const file = writeSecretFile(handle, context.runDir);
      delivered.push(file);
      paths[`secret_file:${handle.name}`] = file.path;
    }
  } catch (thrown) {
    remove();
    throw thrown;
  }
  return { paths, remove };
}
