/** Gets into a new server that refuses this laptop's keys, with the options of `recover` or a prompt. */
import { describeError, EngineError } from '../../contract/errors.ts';
import { describeLoginKey, nameLogin, type RefusedLogin } from '../../contract/host-address.ts';
import { describeHostKey } from '../../contract/host-key.ts';
import type { IncidentCheck } from '../../contract/incident-check.ts';
import { acceptHostKey } from '../../engine/audit-log/journal/host-keys.ts';
import { readKeyFile } from '../../engine/features/server-login/key-file.ts';
import { type LoginCredential, setUpLogin } from '../../engine/features/server-login/set-up-login.ts';
import { readVariable } from '../secret-input.ts';
import type { Session } from '../session.ts';
import type { RecoverOptions } from './read-request.ts';
import type { StartDraft } from './start-draft.ts';
import type { AnswersOf } from './system-answers.ts';

export async function readLoginOptions(session: Session, draft: StartDraft, options: RecoverOptions): Promise<void> {
  const { identity, sshPasswordEnv } = options;
  if (identity !== undefined && sshPasswordEnv !== undefined)
    throw new EngineError('usage', '--identity and --ssh-password-env cannot be combined.', {
      hint: 'Remove one of them.',
    });
  if (identity !== undefined) {
    const file = session.path(identity);
    await readKeyFile(draft.folder, file);
    draft.credential = { file };
  }
  if (sshPasswordEnv === undefined) return;
  if (new Set(Object.values(draft.request.targets ?? {})).size !== 1)
    throw new EngineError('usage', '--ssh-password-env is for exactly one new server.', { hint: 'Name it with --to.' });
  draft.credential = { password: Buffer.from(readVariable(session.io, sshPasswordEnv)) };
}

async function logIn(draft: StartDraft, login: RefusedLogin, credential: LoginCredential): Promise<void> {
  if (credential === draft.credential && 'password' in credential) draft.credential = null;
  draft.questions.say(describeLoginKey(login, await setUpLogin(draft.folder, login, credential)));
}

/**
 * Returns true if a login has been set up, so that the check is outdated.
 * @param asked The logins that are not asked for again.
 */
export async function askLogin(draft: StartDraft, check: IncidentCheck, asked: Set<string>): Promise<boolean> {
  const login = check.refused_logins?.find((one) => !asked.has(nameLogin(one)));
  if (login === undefined) return false;
  asked.add(nameLogin(login));
  let credential = draft.credential ?? (await askPassword(draft, login));
  while (credential !== null) {
    try {
      await logIn(draft, login, credential);
      return true;
    } catch (thrown) {
      if (!(thrown instanceof EngineError)) throw thrown;
      draft.questions.say(describeError(thrown));
    }
    credential = await askPassword(draft, login);
  }
  return askLogin(draft, check, asked);
}

async function askPassword({ questions }: StartDraft, login: RefusedLogin): Promise<LoginCredential | null> {
  questions.say(
    'The server accepts none of your SSH keys. Its password installs one, and is not stored. To use a key file, start again with --identity FILE.',
  );
  const typed = await questions.hidden(`Password of ${nameLogin(login)} (Enter to skip): `);
  return typed === '' ? null : { password: Buffer.from(typed) };
}

/** @throws EngineError `waiting` for a host key that the answers do not name, or `refused` if the login fails */
export async function logInUnattended(draft: StartDraft, answersOf: AnswersOf): Promise<void> {
  if (draft.credential === null) return;
  const { systems, host_keys: keys, refused_logins: logins = [] } = await draft.check();
  for (const key of keys) {
    const answers = systems.map(({ system }) => answersOf(system).host_keys?.[key.host]);
    const named = answers.find((one) => one?.fingerprint === key.fingerprint);
    if (named === undefined)
      throw new EngineError('waiting', describeHostKey(key), {
        hint: 'Verify the fingerprint, and add it to "host_keys" in the answers file.',
      });
    acceptHostKey(draft.folder.journal, key, { by: named.by, unattended: true });
  }
  if (keys.length > 0) return logInUnattended(draft, answersOf);
  for (const login of logins) if (draft.credential !== null) await logIn(draft, login, draft.credential);
}
