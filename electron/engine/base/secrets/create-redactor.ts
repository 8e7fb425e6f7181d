/** Masks secrets in tool output before it is stored or displayed. */
import { EngineError } from '../../../contract/errors.ts';
import { encodedFormsOf, type MaskedSecret, MIN_SECRET_BYTES } from './mask-forms.ts';
import { proxyPasswordSecrets } from './proxy-secrets.ts';
import { MultiPatternSearch, type SearchPattern } from './multi-search.ts';
import type { MaskedStream, Redactor } from './redactor.ts';

export interface SecretRedactor extends Redactor {
  /** Zeroes the search patterns. Nothing is masked after this call. */
  forget(): void;
}

/** Returns the placeholder that replaces a secret. */
function maskOf(name: string): string {
  return `‹masked:${name}›`;
}

/** Returns true if the text contains a mask and therefore differs from the tool's real output. */
export function containsMask(text: string): boolean {
  return /‹masked:[a-z][a-z0-9_]{0,63}›/u.test(text);
}

/**
 * The masked output does not depend on how the stream is chunked. At each position, the longest match wins.
 * @param env Its proxy passwords are masked too.
 * @throws EngineError `refused` if a secret is too short to mask
 */
export function createRedactor(
  secrets: readonly MaskedSecret[],
  env: Readonly<Record<string, string | undefined>> = {},
): SecretRedactor {
  const patterns: SearchPattern[] = [];
  const masks: Uint8Array[] = [];
  for (const secret of [...secrets, ...proxyPasswordSecrets(env)]) {
    refuseShortSecret(secret.name, secret.bytes().length);
    for (const form of encodedFormsOf(secret.bytes())) {
      patterns.push(form);
      masks.push(Buffer.from(maskOf(secret.name)));
    }
  }
  return redactorOf(patterns, masks);
}

/** @throws EngineError `refused` if the secret is shorter than `MIN_SECRET_BYTES` */
export function refuseShortSecret(name: string, length: number): void {
  if (length >= MIN_SECRET_BYTES) return;
  throw new EngineError(
    'refused',
    `The secret ${name} is only ${length} bytes long. At least ${MIN_SECRET_BYTES} bytes are required to mask it in tool output.`,
    { hint: 'Use a longer secret, or check that you provided the correct one.' },
  );
}

function redactorOf(patterns: readonly SearchPattern[], masks: readonly Uint8Array[]): SecretRedactor {
  if (patterns.length === 0) return { stream: plainStream, text: (text) => text, forget: () => {} };
  const search = new MultiPatternSearch(patterns);
  const stream = (): MaskedStream => maskingStream(search, masks);
  return {
    stream,
    text: (text) => {
      const one = stream();
      return Buffer.concat([one.push(Buffer.from(text)), one.end()]).toString();
    },
    forget: () => search.forget(),
  };
}

function plainStream(): MaskedStream {
  return { push: (bytes) => bytes, end: () => new Uint8Array() };
}

/** Buffers only bytes that could be the start of a secret, so prompts appear immediately. */
function maskingStream(search: MultiPatternSearch, masks: readonly Uint8Array[]): MaskedStream {
  let held: Uint8Array = new Uint8Array();
  return {
    push(bytes) {
      const all = held.length === 0 ? bytes : Buffer.concat([held, bytes]);
      const { masked, rest } = maskUpTo(search, masks, all);
      held = rest.length === 0 ? rest : Uint8Array.from(rest);
      return masked;
    },
    end() {
      const rest = maskAll(search, masks, held);
      held = new Uint8Array();
      return rest;
    },
  };
}

/**
 * A position is settled once no pattern can start there and extend past the available bytes. A match that starts before
 * the first unsettled position is final and may overlap it. The search for an unsettled position then resumes after the
 * match.
 */
function maskUpTo(
  search: MultiPatternSearch,
  masks: readonly Uint8Array[],
  bytes: Uint8Array,
): { masked: Uint8Array; rest: Uint8Array } {
  const pieces: Uint8Array[] = [];
  let at = 0;
  let open = search.unfinished(bytes, 0, bytes.length);
  for (;;) {
    const match = search.find(bytes, at, bytes.length);
    if (match === null || match.at >= open) {
      pieces.push(bytes.subarray(at, open));
      return { masked: joined(pieces), rest: bytes.subarray(open) };
    }
    pieces.push(bytes.subarray(at, match.at), masks[match.pattern] ?? new Uint8Array());
    at = match.at + match.length;
    if (at > open) open = search.unfinished(bytes, at, bytes.length);
  }
}

function maskAll(search: MultiPatternSearch, masks: readonly Uint8Array[], bytes: Uint8Array): Uint8Array {
  const pieces: Uint8Array[] = [];
  let at = 0;
  for (let match = search.find(bytes, at, bytes.length); match !== null; match = search.find(bytes, at, bytes.length)) {
    pieces.push(bytes.subarray(at, match.at), masks[match.pattern] ?? new Uint8Array());
    at = match.at + match.length;
  }
  pieces.push(bytes.subarray(at));
  return joined(pieces);
}

function joined(pieces: readonly Uint8Array[]): Uint8Array {
  const [only] = pieces;
  return pieces.length === 1 && only !== undefined ? only : Buffer.concat(pieces);
}
