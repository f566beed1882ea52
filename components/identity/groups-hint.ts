export const GROUPS_HINT = 'Separated by commas, for access rules of the issuer local';
