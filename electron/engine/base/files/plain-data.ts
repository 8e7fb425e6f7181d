/** Helpers for inspecting data of unknown shape. */
import type { FieldPath } from './lint-finding.ts';

export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function valueAt(data: unknown, path: FieldPath): unknown {
  return path.reduce<unknown>((value, part) => {
    if (Array.isArray(value)) return value[Number(part)];
    return isRecord(value) && Object.hasOwn(value, String(part)) ? value[String(part)] : undefined;
  }, data);
}
