export const WRONG_PASSWORD = 'Wrong username or password. If you forgot it, an administrator can reset it.';

export const WRONG_KEY =
  'This cluster does not recognize that key. Check that you copied all of it, and that it has not expired or been revoked.';
