/** Result of a credential lookup: the name of the handle in the spec's secrets, or the reason why nothing was found. */
export type StoredCredentials =
  { handle: string; entry: string; source: string } | { entry: string; why: string; absent: boolean };
