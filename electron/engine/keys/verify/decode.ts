/** Strict decoders for samples and keys. Malformed input is rejected rather than repaired. */

export type Encoding = 'raw' | 'hex' | 'base64' | 'base64url' | 'utf8';

/** Returns null if the input is not valid in the given encoding. */
export function decodeStrictly(bytes: Buffer, encoding: Encoding): Buffer | null {
  switch (encoding) {
    case 'raw':
    case 'utf8':
      return bytes;
    case 'hex': {
      const text = compact(bytes).replace(/^\\x/u, ''); // PostgreSQL prints bytea as \x6b65…
      return /^(?:[0-9a-fA-F]{2})*$/u.test(text) ? Buffer.from(text, 'hex') : null;
    }
    case 'base64': {
      const text = compact(bytes);
      return /^[A-Za-z0-9+/]*={0,2}$/u.test(text) && text.replace(/=+$/u, '').length % 4 !== 1
        ? Buffer.from(text, 'base64')
        : null;
    }
    case 'base64url': {
      const text = compact(bytes);
      return /^[A-Za-z0-9_-]*={0,2}$/u.test(text) && text.replace(/=+$/u, '').length % 4 !== 1
        ? Buffer.from(text, 'base64url')
        : null;
    }
  }
}

function compact(bytes: Buffer): string {
  return bytes.toString('latin1').replace(/[\r\n\t ]+/gu, '');
}

/**
 * Splits bytes into named fields according to a layout such as `nonce:12,ct,tag:16`. The field without a length gets
 * the remainder.
 */
export function splitLayout(bytes: Buffer, layout: string): Map<string, Buffer> | null {
  const fields = layout
    .split(',')
    .map((field) => field.trim().split(':'))
    .map(([name = '', length]) => ({ name, length: length === undefined ? null : Number(length) }));
  const fixed = fields.reduce((sum, field) => sum + (field.length ?? 0), 0);
  if (fields.filter((field) => field.length === null).length > 1 || bytes.length < fixed) return null;
  const parts = new Map<string, Buffer>();
  let at = 0;
  for (const { name, length } of fields) {
    const end = at + (length ?? bytes.length - fixed);
    parts.set(name, bytes.subarray(at, end));
    at = end;
  }
  return at === bytes.length ? parts : null;
}

/** Returns an error message, or null if the layout is valid. `needed` lists the required fields. */
export function layoutProblem(layout: string, needed: readonly string[]): string | null {
  const fields = layout.split(',').map((field) => field.trim());
  const bad = fields.find((field) => !/^[a-z_]+(?::[1-9]\d{0,4})?$/u.test(field));
  if (bad !== undefined) return `invalid layout field "${bad}": expected NAME or NAME:BYTES`;
  const names = fields.map((field) => field.split(':')[0] ?? '');
  const missing = needed.find((name) => !names.includes(name));
  if (missing !== undefined) return `the layout has no "${missing}" field`;
  if (fields.filter((field) => !field.includes(':')).length > 1)
    return 'the layout has more than one field without a length';
  return null;
}
