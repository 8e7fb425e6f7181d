import { EngineError } from '../contract/errors.ts';
import { isFolder } from '../engine/base/files/file-access.ts';
import type { BasicSession } from './session.ts';

/** Parses the value of `--from` or its environment variable as a URL or a folder. */
export function parseSource(session: BasicSession, from: string, variable: string): URL | string | undefined {
  if (from === '') return undefined;
  const address = /^https?:\/\//iu.test(from) ? URL.parse(from) : null;
  if (address !== null) return address;
  if (isFolder(session.path(from))) return session.path(from);
  throw new EngineError('not-found', 'The package source must be an existing folder or an HTTP(S) URL.', {
    hint: `Check --from or the environment variable ${variable}.`,
  });
}
