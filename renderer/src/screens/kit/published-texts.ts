export const PUBLISHED = {
  fetch: 'Fetch kit',
  fetching: 'Fetching the kit of the nightly server…',
  review: 'Review changes…',
  title: 'Changes from the nightly server',
  warning:
    'Runbooks contain commands that run on this laptop and on your servers. Accept only changes that you expect.',
  loading: 'The changes are still being read.',
  refused: 'One of the changes cannot be accepted.',
  needsName: 'Enter your name.',
  accept: 'Accept and sign',
};
