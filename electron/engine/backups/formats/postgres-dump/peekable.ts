/** Returns the first `count` bytes, and a stream of the full content including those bytes. */
export async function peekable(
  content: AsyncIterable<unknown>,
  count: number,
): Promise<{ head: Buffer; all: AsyncGenerator<Buffer> }> {
  const rest = content[Symbol.asyncIterator]();
  const first: Buffer[] = [];
  for (let size = 0; size < count; size += first.at(-1)?.length ?? 0) {
    const next = await rest.next();
    if (next.done === true) break;
    if (Buffer.isBuffer(next.value)) first.push(next.value);
  }
  const all = async function* (): AsyncGenerator<Buffer> {
    try {
      yield* first;
      for (let next = await rest.next(); next.done !== true; next = await rest.next())
        if (Buffer.isBuffer(next.value)) yield next.value;
    } finally {
      await rest.return?.();
    }
  };
  return { head: Buffer.concat(first).subarray(0, count), all: all() };
}
