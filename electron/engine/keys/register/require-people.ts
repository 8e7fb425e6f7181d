/** Rules for who may operate or witness a verification. */
import { EngineError } from '../../../contract/errors.ts';
import { pluralize } from '../../../contract/wording.ts';
import { type RegisteredKey, type KeyVersion, currentGeneration } from './register-state.ts';
import type { KeyRegisterHost } from './register.ts';

/**
 * Enforces dual control. There must be enough registered witnesses, and none may be the operator or a custodian of this
 * key.
 */
export function requireDualControl(
  { people }: Pick<KeyRegisterHost, 'people'>,
  { operator, witnesses }: { operator: string | null; witnesses: readonly string[] },
  key: RegisteredKey,
  version: KeyVersion,
): void {
  for (const id of [...(operator === null ? [] : [operator]), ...witnesses]) people.require(id);
  if (new Set(witnesses).size !== witnesses.length)
    throw new EngineError('refused', 'The same witness was specified twice.', {
      hint: 'Specify each witness only once.',
    });
  if (operator !== null && witnesses.includes(operator))
    throw new EngineError('refused', `${operator} is the ceremony operator and cannot also be a witness.`, {
      hint: 'Choose another witness.',
    });
  const custodians = [...currentGeneration(version).shares.values()].flatMap(({ custody }) => custody?.custodian ?? []);
  const both = witnesses.find((id) => custodians.includes(people.find(id)?.name ?? id));
  if (both !== undefined)
    throw new EngineError(
      'refused',
      `${people.find(both)?.name ?? both} holds a share of this key and cannot be a witness.`,
      { hint: 'Choose another witness.' },
    );
  if (witnesses.length < key.witnesses)
    throw new EngineError(
      'refused',
      `Key ${key.key} requires ${pluralize(key.witnesses, 'witness', 'witnesses')}, but ${witnesses.length} ${witnesses.length === 1 ? 'was' : 'were'} specified.`,
      { hint: 'Add a witness who is not the operator and holds no share.' },
    );
}
