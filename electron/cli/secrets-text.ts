/** Prints the secrets that an attacker may have copied, with one line for each value. */
import { countStolen, listCaveats, SECRET_KINDS, type SecretRotation } from '../contract/secret-rotation.ts';
import { capitalize, joinWithAnd, systemName } from '../contract/wording.ts';
import { toOneLine } from './printable.ts';

export function formatStolenSecrets(rotation: SecretRotation): string[] {
  if (rotation.secrets.length + rotation.incomplete.length === 0) return [];
  const groups = [...Map.groupBy(rotation.secrets, ({ kind }) => kind)].flatMap(([kind, same]) => [
    `${capitalize(SECRET_KINDS[kind].task)}:`,
    ...same.map(({ name, systems, where }) => `  ${name} (${joinWithAnd(systems.map(systemName))}): ${where}`),
  ]);
  const lines = [...groups, ...listCaveats(rotation)].map((line) => toOneLine(`  ${line}`));
  return [`${countStolen(rotation)}:`, ...lines];
}
