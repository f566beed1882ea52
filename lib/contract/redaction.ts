/** What a redaction accepts, and what it leaves. */

/** Replaces each character of a redacted text. */
export const REDACTION_MASK = '█';
export const REDACTED_LENGTH = { min: 4, max: 1000 } as const;
/** Maximum number of places that a response lists. */
export const REDACTION_PLACES_MAX = 100;
export const REDACTION_KINDS = ['history', 'audit', 'change-request', 'description', 'policy-or-rule'] as const;
