/**
 * Patterns for keys in policies. `*` matches any text without `/`, and `**` any text. No other characters are special. Matching takes time
 * in proportion to the length of the text, whatever the pattern.
 */

type Token = string | { readonly matchesSlash: boolean };

function tokensOf(pattern: string): readonly Token[] {
  const tokens: Token[] = [];
  const characters = Array.from(pattern);
  for (let at = 0; at < characters.length; at += 1) {
    const character = characters[at] as string;
    if (character !== '*') {
      tokens.push(character);
      continue;
    }
    const matchesSlash = characters[at + 1] === '*';
    if (matchesSlash) at += 1;
    tokens.push({ matchesSlash });
  }
  return tokens;
}

/** Whether the pattern matches the whole text. */
export function matchesPattern(pattern: string, text: string): boolean {
  if (!pattern.includes('*')) return pattern === text;
  // Every write is compared with the patterns of all schemas, and most differ at one end.
  if (!text.startsWith(pattern.slice(0, pattern.indexOf('*'))) || !text.endsWith(pattern.slice(pattern.lastIndexOf('*') + 1))) return false;
  const tokens = tokensOf(pattern);
  // Positions after wildcards are added as well, because a wildcard may match an empty text.
  const addPosition = (positions: Set<number>, at: number): void => {
    for (let next = at; !positions.has(next); next += 1) {
      positions.add(next);
      if (typeof tokens[next] !== 'object') return;
    }
  };
  let positions = new Set<number>();
  addPosition(positions, 0);
  for (const character of text) {
    const nextPositions = new Set<number>();
    for (const at of positions) {
      const token = tokens[at];
      if (token === character) addPosition(nextPositions, at + 1);
      else if (typeof token === 'object' && (token.matchesSlash || character !== '/')) addPosition(nextPositions, at);
    }
    if (nextPositions.size === 0) return false;
    positions = nextPositions;
  }
  return positions.has(tokens.length);
}
