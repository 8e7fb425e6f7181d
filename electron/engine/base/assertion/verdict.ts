/** The result of a single assertion. */
export interface TestVerdict {
  ok: boolean;
  /** Human-readable description of the actual value. It is not yet masked or truncated. */
  actual: string;
}

export function holds(actual: string): TestVerdict {
  return { ok: true, actual };
}

export function fails(actual: string): TestVerdict {
  return { ok: false, actual };
}
