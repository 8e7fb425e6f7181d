/** What was found, by the handle's name in the spec's secrets; or why there is nothing, in words. */
export type StoredCredentials =
  { handle: string; entry: string; source: string } | { entry: string; why: string; absent: boolean };
